namespace LockActors.Engine;

/// <summary>How a machine is related to the stored lease of its key.</summary>
internal enum LeaseState : byte
{
    /// <summary>The machine knows of no lease.</summary>
    Free,

    /// <summary>The machine has not read the store yet.</summary>
    Unloaded,

    /// <summary>The machine granted the lease to a client in its own process, which calls no other instance.</summary>
    Private,

    /// <summary>The machine granted the lease to a client that may call other instances too.</summary>
    Granted,

    /// <summary>A load found the lease. The process that granted it may still serve its holders, and restores it after
    /// a data loss.</summary>
    Recovered,

    /// <summary>Another activation wrote the lease last, but this machine restores it after a data loss.</summary>
    Inherited,

    /// <summary>This machine has extended the lease since it was recovered or inherited, or another activation has
    /// claimed it without changing its holds.</summary>
    Claimed,
}
