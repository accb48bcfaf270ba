namespace LockActors.Engine;

/// <summary>The waiters that one write of a shared lease serves together. They stay in the queue until the store has
/// replied, because it may have room for only the first of them.</summary>
internal sealed class GrantBatch
{
    /// <summary>The permits that the lease needs to serve the first waiter, the first two, and so on. The first is
    /// <see cref="StoreEffect.Permits"/>, which is all that a store must know. A built-in store chooses one as
    /// <see cref="PermitSupply"/> does. Empty unless the store counts permits.</summary>
    public required int[] Quotas { get; init; }

    /// <summary>The records of the waiters in <see cref="Journal"/>, in queue order. The waiter whose own lease is
    /// being written is not among them.</summary>
    public HolderRecord[] Holders { get; init; } = [];

    /// <summary>The effect's journal with <see cref="Holders"/> added, or null if there are none. A store that counts
    /// permits writes it only if it reserves the last quota and exactly the tokens that the effect proposes. A later
    /// activation would otherwise grant permits that the lease does not have.</summary>
    public HolderJournal? Journal { get; init; }

    /// <summary>How many waiters a number of permits serves.</summary>
    public int CountServedBy(int permits) => Array.BinarySearch(Quotas, permits) is var at && at >= 0 ? at + 1 : ~at;

    /// <summary>Whether a number of permits serves every waiter.</summary>
    public bool IsServedBy(int permits) => CountServedBy(permits) == Quotas.Length;
}
