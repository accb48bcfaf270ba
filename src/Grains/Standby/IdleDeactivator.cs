namespace LockActors.Grains;

/// <summary>Deactivates a grain soon after its last call. Orleans' own collection takes at least a minute.</summary>
/// <remarks>It uses no grain timer, whose ticks would pass the application's call filters.</remarks>
internal sealed class IdleDeactivator(IGrainContext grain) : IDisposable
{
    /// <summary>Longer than the interval of renewals with the default TTL.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(15);

    private static readonly DeactivationReason Idle = new(DeactivationReasonCode.ActivationIdle, "It has no calls.");

    private readonly ITimer _timer = BackgroundWork.Detach(() => SystemClock.Of(grain.ActivationServices).CreateTimer(
        _ => BackgroundWork.Guard(() => grain.Deactivate(Idle), static _ => { }),
        null,
        IdleTime,
        Timeout.InfiniteTimeSpan));

    public void OnCall() => _timer.Change(IdleTime, Timeout.InfiniteTimeSpan);

    public void Dispose() => _timer.Dispose();
}
