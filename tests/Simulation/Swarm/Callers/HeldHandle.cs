using LockActors.Client;

namespace LockActors.Simulation.Swarm;

/// <summary>A lock that a lock client holds and renews.</summary>
internal sealed class HeldHandle(Caller caller, Claim claim, ILockHandle handle) : HeldLock(caller, claim)
{
    /// <summary>It is polled, because its callbacks would run on another thread than the simulation.</summary>
    private readonly CancellationToken _lostToken = handle.LostToken;

    public override bool IsLossSignalled => _lostToken.IsCancellationRequested;

    public override long Token => handle.Token.Value;

    public override TimeSpan ValidFor => handle.ValidFor;

    /// <returns>Null if the lock stays attached, because of a fault.</returns>
    public Task<SavedLock?> TryDetachAsync() => Caller.RunAsync(async () =>
    {
        SavedLock? saved = null;
        Checker.OnDetaching(Claim);
        await Caller.CatchAsync(async () => saved = await handle.DetachAsync());
        Checker.OnDetached(Claim, isDetached: saved is not null);
        return saved;
    });

    protected override async Task<bool> UpgradeAsync(TimeSpan wait, CancellationToken cancellationToken) =>
        await handle.TryUpgradeAsync(wait, cancellationToken);

    protected override async Task<bool> SendReleaseAsync() => await handle.ReleaseAsync();
}
