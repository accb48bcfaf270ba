namespace LockActors.Client.Orleans;

/// <summary>A timer that fires as soon as its time has passed on any of several clocks.</summary>
/// <remarks>It takes no lock, because a fake clock may run callbacks under its own.</remarks>
internal sealed class EarliestTimer(TimeProvider[] clocks, Action callback) : ITimer
{
    /// <summary>The current setting. Cancelling it disposes of its timers.</summary>
    private CancellationTokenSource? _setting;
    private volatile bool _isDisposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        var setting = new CancellationTokenSource();
        Interlocked.Exchange(ref _setting, setting)?.Cancel();
        if (_isDisposed)
        {
            return false;
        }

        foreach (var clock in clocks)
        {
            var timer = BackgroundWork.Detach(
                () => clock.CreateTimer(_ => Fire(setting, period), null, dueTime, Timeout.InfiniteTimeSpan));
            setting.Token.UnsafeRegister(_ => timer.Dispose(), null);
        }

        return true;
    }

    public void Dispose()
    {
        _isDisposed = true;
        Interlocked.Exchange(ref _setting, null)?.Cancel();
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return default;
    }

    private void Fire(CancellationTokenSource setting, TimeSpan period)
    {
        if (Interlocked.CompareExchange(ref _setting, null, setting) != setting)
        {
            return;
        }

        setting.Cancel();
        if (period > TimeSpan.Zero)
        {
            Change(period, period);
        }

        callback();
    }
}
