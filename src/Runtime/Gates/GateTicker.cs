namespace LockActors;

/// <summary>Wakes a gate after one <see cref="CallLimit.Slice"/>. Hung calls stop counting against the limit as they
/// age, so time alone can make room for waiters.</summary>
/// <param name="gate">The gate's lock. It must be held to call this class, and is held during each tick.</param>
internal sealed class GateTicker(TimeProvider time, Lock gate, Action onTick) : IDeadlineOwner, IDisposable
{
    private DeadlineTimer<GateTicker>? _timer;
    private bool _isScheduled;

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>Schedules one tick, unless one is scheduled.</summary>
    public void Schedule()
    {
        if (!_isScheduled)
        {
            _isScheduled = true;
            _timer ??= new(time, static (ticker, _) => ticker.OnDue(), static _ => { });
            _timer.Set(this, time.Monotonic() + CallLimit.Slice);
        }
    }

    public void Dispose() => _timer?.Dispose();

    private void OnDue()
    {
        lock (gate)
        {
            _isScheduled = false;
            onTick();
        }
    }
}
