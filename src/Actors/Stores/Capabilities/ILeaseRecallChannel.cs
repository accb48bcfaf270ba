namespace LockActors.Actors;

/// <summary>A lease store through which other processes recall a cached lease, by its <see cref="CacheTag"/>.</summary>
internal interface ILeaseRecallChannel
{
    /// <summary>Raised when another process requests a lock whose lease this process caches.</summary>
    event Action<LockKey>? Wanted;

    /// <summary>The address at which this process receives recalls.</summary>
    ushort Address { get; }

    /// <summary>Subscribes to recalls for a process without a server, and returns whether it may cache a lease now.
    /// Only a single Redis allows that.</summary>
    bool AllowsCachingWithoutServer() => false;
}
