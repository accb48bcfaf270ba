namespace LockActors.Simulation.Swarm;

/// <summary>A lock as its holder sees it.</summary>
internal abstract class HeldLock(Caller caller, Claim claim)
{
    public Caller Caller => caller;

    /// <summary>After an upgrade, the claim of the writer.</summary>
    public Claim Claim { get; private set; } = claim;

    public abstract long Token { get; }

    /// <summary>For how long the holder may rely on it, by the holder's clock.</summary>
    public abstract TimeSpan ValidFor { get; }

    /// <summary>Whether the holder has been told of a loss without asking.</summary>
    public abstract bool IsLossSignalled { get; }

    protected Checker Checker => caller.World.Checker;

    public Task<bool> TryUpgradeAsync(TimeSpan wait, TimeSpan? cancelAfter) => caller.RunAsync(async () =>
    {
        Checker.Read(Claim);
        var upgrade = Checker.OnAsked(caller, Claim.Options with { Mode = LockMode.Exclusive, Wait = wait }, Claim);
        using var cancellation = new CancellationTokenSource(cancelAfter ?? Timeout.InfiniteTimeSpan, caller.Node);
        var isUpgraded = false;
        var failure = await caller.CatchAsync(
            async () => isUpgraded = await UpgradeOrLoseAsync(wait, cancellation.Token));
        if (isUpgraded)
        {
            Claim = upgrade;
            Checker.OnGranted(upgrade, this);
        }
        else
        {
            Checker.OnNotGranted(upgrade, failure);
        }

        return isUpgraded;
    });

    /// <returns>Whether the release has reported that the lock was held.</returns>
    public Task<bool> ReleaseAsync() => caller.RunAsync(async () =>
    {
        Checker.OnReleasing(Claim);
        var wasHeld = false;
        await caller.CatchAsync(async () => wasHeld = await SendReleaseAsync());
        Checker.OnReleased(Claim, wasHeld);
        return wasHeld;
    });

    protected abstract Task<bool> UpgradeAsync(TimeSpan wait, CancellationToken cancellationToken);

    protected abstract Task<bool> SendReleaseAsync();

    /// <summary>A service rejects the upgrade of a lease that it does not have.</summary>
    private async Task<bool> UpgradeOrLoseAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            return await UpgradeAsync(wait, cancellationToken);
        }
        catch (LockRejectedException)
        {
            Checker.OnLost(Claim);
            throw new LockUnavailableException(Caller.Key, "its upgrade was rejected");
        }
    }
}
