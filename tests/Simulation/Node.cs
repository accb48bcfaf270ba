namespace LockActors.Simulation;

/// <summary>One process, as the time that its code sees: with clocks of its own, and it may stand still or be
/// gone.</summary>
internal sealed class Node(Simulator simulator, NodeClock clock, string name) : TimeProvider
{
    /// <summary>Timers never fire early.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMicroseconds(1);

    private readonly List<Action> _late = [];
    private bool _isFrozen;

    public bool IsFrozen => _isFrozen;

    public bool IsGone { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long GetTimestamp() => clock.Local(simulator.Now).Ticks;

    public override DateTimeOffset GetUtcNow() =>
        DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(clock.UnixMicroseconds(simulator.Now));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new NodeTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    public override string ToString() => name;

    /// <summary>The true moment at which a span of this process's time, from now on, is over.</summary>
    public TimeSpan EndOf(TimeSpan span) => simulator.Now + clock.TrueSpan(span);

    /// <summary>Something reaches the process: now, when it goes on, or never.</summary>
    public void Run(Action action)
    {
        if (_isFrozen)
        {
            _late.Add(action);
        }
        else if (!IsGone)
        {
            action();
        }
    }

    public void After(TimeSpan span, Action action) =>
        simulator.After(clock.TrueSpan(span) + Rounding, () => Run(action));

    public void Freeze(TimeSpan span)
    {
        if (_isFrozen)
        {
            return;
        }

        _isFrozen = true;
        simulator.After(span, () =>
        {
            _isFrozen = false;
            _late.ForEach(action => simulator.After(TimeSpan.Zero, () => Run(action)));
            _late.Clear();
        });
    }

    /// <summary>The process is killed: its code never goes on.</summary>
    public void Kill() => IsGone = true;

    private sealed class NodeTimer(Node node, TimerCallback callback, object? state) : ITimer
    {
        private long _setting;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var setting = ++_setting;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                node.After(dueTime, () => Fire(setting, period));
            }

            return true;
        }

        public void Dispose() => _setting++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire(long setting, TimeSpan period)
        {
            if (setting != _setting)
            {
                return;
            }

            if (period > TimeSpan.Zero)
            {
                Change(period, period);
            }

            callback(state);
        }
    }
}
