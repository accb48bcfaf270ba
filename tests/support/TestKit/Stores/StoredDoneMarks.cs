using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>Reads a lease's journal for tests that cannot see the engine's internal types.</summary>
public static class StoredDoneMarks
{
    /// <summary>Whether the store has recorded that a hold of the lease is done.</summary>
    public static bool IsMarkedDone(this RestoredLease lease, RequestId hold) =>
        ScopeJournal.DoneHoldsOf(lease).Contains(hold);
}
