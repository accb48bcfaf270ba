using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Guards the writes of a standby. After a data loss, the silent silo may have the only record of a later
/// lease or of further holders. So a free key proves nothing, and neither does a lease that the standby restores from
/// its own memory.</summary>
internal sealed class StandbyWriteGuard
{
    private static readonly StoreReply Forbidden = StoreReply.Unanswered("the silo cannot serve as a standby now");

    /// <summary>Whether the store may have lost this actor's lease. From then on it restores, but never grants.
    /// </summary>
    private volatile bool _hasSeenLoss;

    public delegate ValueTask<StoreReply> Write(in StoreEffect effect);

    /// <param name="isGrant">Whether the write gives the lock to a caller, or takes it over.</param>
    /// <param name="write">It is called before this method first returns, or never.</param>
    public ValueTask<StoreReply> WriteAsync(IActorActivation standby, in StoreEffect effect, bool isGrant, Write write)
    {
        _hasSeenLoss |= !standby.MayGrant;
        if (isGrant ? _hasSeenLoss : effect.Verb == StoreVerb.Remove && !standby.MayGrant)
        {
            return new(Forbidden);
        }

        var reply = write(
            effect with { MustExist = effect.Verb == StoreVerb.Remove ? MayEndOtherHolders(effect) : !_hasSeenLoss });
        return _hasSeenLoss ? reply : CheckAsync(standby, effect, reply);
    }

    /// <summary>Whether a removal is right only if the store has all holders of its lease. It prevents the restore of
    /// any that the store has lost, so the store must rule out a loss beforehand. A revoke is meant to end them all.
    /// </summary>
    private static bool MayEndOtherHolders(in StoreEffect removal) =>
        !removal.IsRevoke && (removal.Lease.IsOfGroup || removal.OldEpoch != 0);

    /// <summary>Checks the reply to a write against data losses. A loss that shows only during the write makes its
    /// outcome unknown.</summary>
    private async ValueTask<StoreReply> CheckAsync(
        IActorActivation standby, StoreEffect effect, ValueTask<StoreReply> write)
    {
        var reply = await write.ConfigureAwait(false);
        var showsLoss = effect.Verb == StoreVerb.Extend
            && reply.Refusal is { Kind: StoreRefusalKind.Absent } refusal && refusal.Fence < effect.Token;
        _hasSeenLoss |= showsLoss || !standby.MayGrant;
        return _hasSeenLoss ? Forbidden : reply;
    }
}
