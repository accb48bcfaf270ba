namespace LockActors.Engine;

/// <summary>The fencing tokens and permits that a store has allocated to the lease that it wrote. A default value means
/// that the lease got what the write asked for.</summary>
/// <param name="Joined">The first token of the leases that a new lease has joined.</param>
/// <param name="Fence">The last token that the store has allocated to the lease.</param>
/// <param name="Permits">The permits that the lease now has.</param>
internal readonly record struct StoreAllocation(FencingToken Joined, FencingToken Fence, int Permits)
{
    public bool HasJoined => Joined.Value > 0;

    public int PermitsOf(in StoreEffect write) => Permits == 0 ? write.Permits : Permits;

    /// <summary>The number of tokens of a new lease.</summary>
    public int TokensOf(in StoreEffect write) => HasJoined ? write.CountServedBy(Permits) : write.TokenBlock;

    /// <summary>Whether the store has written the <see cref="GrantBatch.Journal"/> of a write.</summary>
    public bool HasRecorded(in StoreEffect write) => write.Batch is { Journal: not null } batch
        && (batch.Quotas is [] || (batch.IsServedBy(Permits) && Fence == write.LastToken));
}
