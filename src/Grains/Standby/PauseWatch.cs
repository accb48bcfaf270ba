namespace LockActors.Grains;

/// <summary>Notices that this process was paused for long enough to be found silent. The calls and timers that have
/// waited run before any other silo can report that.</summary>
/// <remarks>Both clocks must show the pause, so a test that advances the clock of its leases causes none.</remarks>
internal sealed class PauseWatch : IDisposable
{
    /// <summary>A silo that has found this one silent reports it within this time.</summary>
    public static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(2);

    public static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Interval = ShortestPause / 4;

    private readonly TimeProvider _leaseTime;
    private readonly TimeProvider _realTime;
    private readonly ITimer _timer;
    private volatile Tick _last;

    public PauseWatch(TimeProvider leaseTime, TimeProvider realTime)
    {
        _leaseTime = leaseTime;
        _realTime = realTime;
        _last = new(leaseTime.Monotonic(), realTime.Monotonic(), TimeSpan.MinValue);
        _timer = BackgroundWork.Detach(() => realTime.CreateTimer(_ => OnTick(), null, Interval, Interval));
    }

    /// <param name="now">The time by the clock of the leases.</param>
    public bool IsResuming(TimeSpan now) => _last is var last && (last.At < last.ResumesUntil || IsOverdue(last, now));

    public void Dispose() => _timer.Dispose();

    private bool IsOverdue(Tick last, TimeSpan now) =>
        now - last.LeaseTime >= ShortestPause && _realTime.Monotonic() - last.At >= ShortestPause;

    private void OnTick()
    {
        var (last, now, at) = (_last, _leaseTime.Monotonic(), _realTime.Monotonic());
        _last = new(now, at, IsOverdue(last, now) ? at + ReportTime : last.ResumesUntil);
    }

    private sealed record Tick(TimeSpan LeaseTime, TimeSpan At, TimeSpan ResumesUntil);
}
