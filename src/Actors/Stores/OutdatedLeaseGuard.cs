using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Keeps new holders out of a lease that a silo may have restored from outdated memory. A standby may have
/// ended that lease and granted a later one, which the data loss has hidden. The current holders are still served.
/// </summary>
/// <remarks>The lease admits no holder until the other silos have restored theirs, which replace it if they are later.
/// A later lease that has ended leaves no such trace, so a lease that was restored after a silence, from migration
/// state, or by another silo stays closed until a holder renews it. A new holder would otherwise get a token below that
/// of the later lease.</remarks>
internal struct OutdatedLeaseGuard
{
    private static readonly StoreReply Refusal = StoreReply.Unanswered(
        "the lease store may have lost data, so the lock's lease takes no further holder yet");

    private int _extensionsAtCall;

    /// <summary>The fencing token of a lease that stays closed until it is renewed.</summary>
    private FencingToken _unproven;

    public void OnStoreCall(IRestoreCoordinator coordinator) => _extensionsAtCall = coordinator.EndedExtensions;

    /// <summary>Checks the reply that the store has extended a lease.</summary>
    public StoreReply Check(in StoreReply done, in LeaseExtension write, ActorTable table)
    {
        var coordinator = table.Coordinator!;
        var mayMeetLaterLease = coordinator.IsExtending || coordinator.EndedExtensions != _extensionsAtCall;
        var followsLoss = mayMeetLaterLease || write.IsRestore;
        if (write.ServesRenewal && !mayMeetLaterLease)
        {
            _unproven = default;
        }
        else if ((followsLoss && (write.IsClaim || table.MayHaveMissedCallsSince(write.LastWrittenAt)))
            || (write.IsClaim && coordinator.PredatesRecentLoss(write.Token)))
        {
            _unproven = write.Token;
        }

        return (mayMeetLaterLease || _unproven == write.Token, write) switch
        {
            (true, { IsShared: true }) => done with { AdmitsNoHolder = true, Cause = Refusal.Cause },
            (true, { ServesAcquire: true }) => Refusal,
            _ => done,
        };
    }
}
