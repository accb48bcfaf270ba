namespace LockActors;

/// <summary>A dedicated thread that runs timer callbacks. System timers use the thread pool, so an application that
/// starves the pool would delay both renewals and the detection of expired leases.</summary>
internal static class TimerThread
{
    private static readonly object Gate = new();
    private static readonly List<OneShot> Armed = [];
    private static bool _started;

    /// <summary>Creates a one-shot timer that is not started yet. It can be set repeatedly.</summary>
    /// <param name="callback">Runs on the timer thread; must not block or throw.</param>
    public static ITimer CreateTimer(TimerCallback callback, object state) => new OneShot(callback, state);

    private static void Start()
    {
        if (!_started)
        {
            _started = true;
            new Thread(Run) { IsBackground = true, Name = "LockActors timers" }.UnsafeStart();
        }
    }

    private static void Run()
    {
        while (true)
        {
            TakeDue().Fire();
        }
    }

    private static OneShot TakeDue()
    {
        lock (Gate)
        {
            while (true)
            {
                var first = Armed.MinBy(static timer => timer.Due);
                var wait = first is null ? Timeout.InfiniteTimeSpan : first.Due - TimeProvider.System.Monotonic();
                if (first is not null && wait <= TimeSpan.Zero)
                {
                    Armed.Remove(first);
                    return first;
                }

                // Setting a timer wakes this wait. Round up, because waking a fraction of a millisecond early costs
                // another iteration.
                Monitor.Wait(Gate, first is null
                    ? Timeout.Infinite
                    : (int)Math.Min(int.MaxValue, Math.Ceiling(wait.TotalMilliseconds)));
            }
        }
    }

    private sealed class OneShot(TimerCallback callback, object state) : ITimer
    {
        private bool _disposed;

        public TimeSpan Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Invariant.Require(period == Timeout.InfiniteTimeSpan);
            lock (Gate)
            {
                Armed.Remove(this);
                if (_disposed || dueTime == Timeout.InfiniteTimeSpan)
                {
                    return !_disposed;
                }

                Due = TimeProvider.System.Monotonic() + dueTime;
                Armed.Add(this);
                Start();
                Monitor.Pulse(Gate);
                return true;
            }
        }

        public void Fire() => callback(state);

        public void Dispose()
        {
            lock (Gate)
            {
                _disposed = true;
                Armed.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
