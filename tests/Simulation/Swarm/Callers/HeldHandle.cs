using LockActors.Client;

namespace LockActors.Simulation.Swarm;

/// <summary>A lock that a lock client holds and renews.</summary>
internal sealed class HeldHandle : HeldLock
{
    private readonly ILockHandle _handle;

    public HeldHandle(Caller caller, Claim claim, ILockHandle handle)
        : base(caller, claim)
    {
        _handle = handle;
        handle.LostToken.Register(() => Checker.OnLost(Claim));
    }

    public override long Token => _handle.Token.Value;

    public override TimeSpan ValidFor => _handle.ValidFor;

    /// <returns>Null if the lock stays attached, because of a fault.</returns>
    public Task<SavedLock?> TryDetachAsync() => Caller.RunAsync(async () =>
    {
        SavedLock? saved = null;
        Checker.OnDetaching(Claim);
        await Caller.CatchAsync(async () => saved = await _handle.DetachAsync());
        Checker.OnDetached(Claim, isDetached: saved is not null);
        return saved;
    });

    protected override async Task<bool> UpgradeAsync(TimeSpan wait, CancellationToken cancellationToken) =>
        await _handle.TryUpgradeAsync(wait, cancellationToken);

    protected override async Task<bool> SendReleaseAsync() => await _handle.ReleaseAsync();
}
