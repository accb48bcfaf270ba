namespace LockActors.Actors;

/// <summary>A lease store through which other processes recall a cached lease, by its <see cref="CacheTag"/>.</summary>
internal interface IRecallingStore
{
    /// <summary>Raised when another process wants a lock.</summary>
    event Action<LockKey>? Wanted;

    /// <summary>The address at which this process receives recalls.</summary>
    ushort Address { get; }

    /// <summary>Begins to listen, and returns whether recalls are received already.</summary>
    bool Listen();
}
