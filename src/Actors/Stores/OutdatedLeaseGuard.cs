using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Keeps new holders out of a lease that a silo may have restored from outdated memory. A standby may have
/// ended that lease and granted a later one, which the data loss has hidden. The current holders are still served.
/// </summary>
/// <remarks>The lease admits no holder until the other silos have restored theirs, which replace it if they are later.
/// A later lease that has ended leaves no such trace, so a lease that was restored after a silence, beside a standby,
/// by another silo, or from migration state that no load has confirmed stays closed until a holder renews it. A new
/// holder would otherwise get a token below that of the later lease.</remarks>
internal struct OutdatedLeaseGuard
{
    private const string Cause = "the lease store may have lost data, so the lock's lease takes no further holder yet";

    private int _extensionsAtCall;

    /// <summary>The fencing token of a lease that stays closed until it is renewed.</summary>
    private FencingToken _unproven;

    /// <summary>The fencing token of a lease that was restored, and has not been renewed since.</summary>
    private FencingToken _restored;

    private MigratedLoad? _migratedLoad;

    public void OnStoreCall(IRestoreCoordinator coordinator) => _extensionsAtCall = coordinator.EndedExtensions;

    /// <summary>Notes the result of a load. The first one after a migration proves the lease to be current, as a write
    /// would, unless a data loss has preceded it.</summary>
    public void OnLoaded(LockKey key, RestoredLease[] leases, bool followsMigration, IRestoreCoordinator coordinator)
    {
        var settledLosses = coordinator.SettledLosses;
        if (leases is not [{ MayHaveEnded: false, Token: var token }, ..]
            || OverlapsExtension(coordinator) || coordinator.PredatesRecentLoss(token))
        {
            _migratedLoad = null;
        }
        else if (followsMigration)
        {
            _migratedLoad = new(token, coordinator.MayBeRestoredAsync(key, settledLosses).AsTask().Observed());
        }
    }

    /// <summary>Checks the reply that the store has extended a lease.</summary>
    public StoreReply Check(in StoreReply done, in LeaseExtension write, ActorTable table)
    {
        var coordinator = table.Coordinator!;
        var mayMeetLaterLease = OverlapsExtension(coordinator);
        var followsLoss = mayMeetLaterLease || write.IsRestore;
        var isUnconfirmedClaim = write.IsClaim && !(write.IsRestore && _migratedLoad?.Confirms(write.Token) == true);
        _restored = followsLoss ? write.Token : _restored;
        if (write.ServesRenewal && !mayMeetLaterLease)
        {
            _unproven = default;
            _restored = default;
        }
        else if ((followsLoss && (isUnconfirmedClaim || table.MayHaveMissedCallsSince(write.LastWrittenAt)))
            || (isUnconfirmedClaim && coordinator.PredatesRecentLoss(write.Token))
            || (_restored == write.Token && coordinator.PredatesLossBesideStandby(write.Token)))
        {
            _unproven = write.Token;
        }

        var mayBeOutdated = mayMeetLaterLease || _unproven == write.Token;
        return mayBeOutdated ? done with { AdmitsNoHolder = true, Cause = Cause } : done;
    }

    /// <summary>Whether this silo has extended a grace period at any time since the store call began.</summary>
    private readonly bool OverlapsExtension(IRestoreCoordinator coordinator) =>
        coordinator.IsExtending || coordinator.EndedExtensions != _extensionsAtCall;

    /// <param name="MayFollowLoss">The check for a loss that this silo had not noticed yet. No call waits for it.
    /// </param>
    private sealed record MigratedLoad(FencingToken Token, Task<bool> MayFollowLoss)
    {
        public bool Confirms(FencingToken token) =>
            token == Token && MayFollowLoss is { IsCompletedSuccessfully: true, Result: false };
    }
}
