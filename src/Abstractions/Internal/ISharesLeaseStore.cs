namespace LockActors;

/// <summary>A lock service whose leases other processes may end, in a lease store that they share.</summary>
internal interface ISharesLeaseStore
{
    /// <summary>The longest time to live that it grants.</summary>
    TimeSpan MaxTtl { get; }

    /// <summary>Learns whether the store still has the lease that is held.</summary>
    /// <returns>False when it did not answer.</returns>
    ValueTask<bool> RefreshAsync(LockKey key);
}
