namespace LockActors.Grains;

/// <summary>Deactivates a grain soon after its last call. Orleans' own collection takes at least a minute.</summary>
internal sealed class IdleDeactivator(IGrainBase grain)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private IGrainTimer? _timer;

    public void OnCall()
    {
        _timer ??= grain.RegisterGrainTimer(DeactivateAsync, new(IdleTime, Timeout.InfiniteTimeSpan));
        _timer.Change(IdleTime, Timeout.InfiniteTimeSpan);
    }

    private Task DeactivateAsync()
    {
        grain.DeactivateOnIdle();
        return Task.CompletedTask;
    }
}
