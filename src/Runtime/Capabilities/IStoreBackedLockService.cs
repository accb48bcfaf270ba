namespace LockActors;

/// <summary>A lock service whose lease store is shared with other processes, which can end its leases.</summary>
internal interface IStoreBackedLockService
{
    /// <summary>The longest TTL that a client may use where its caller has set none.</summary>
    TimeSpan LongestDefaultTtl { get; }

    /// <summary>Checks whether the store still has the lock's current lease.</summary>
    /// <returns>False if the store did not respond.</returns>
    ValueTask<bool> RefreshAsync(LockKey key);
}
