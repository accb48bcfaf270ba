using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>Creates and inspects the removals of a standby, for tests that cannot see the engine's internals.</summary>
public static class StandbyRemovals
{
    /// <summary>The removal of a shared lease, or of a scope's lease in its first epoch.</summary>
    public static StoreEffect Of(LeaseId lease) => new()
    {
        Verb = StoreVerb.Remove,
        Lease = lease,
        OldLeftAtMost = TimeSpan.MaxValue,
        OldEpoch = lease.IsOfGroup ? 0 : 1,
        UnsharedEpoch = lease.IsOfGroup ? 0 : StoreEffect.NoEpoch,
        MustExist = true,
    };

    public static bool PresumesNoDataLoss(StoreEffect removal) => removal.MustExist;
}
