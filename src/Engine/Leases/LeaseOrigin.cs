namespace LockActors.Engine;

/// <summary>How a machine came to hold its lease. It decides what other processes may know of the lease.</summary>
internal enum LeaseOrigin : byte
{
    /// <summary>This machine granted it. Its client may also call another instance.</summary>
    Granted,

    /// <summary>This machine granted it to a client in this process, which calls no other instance.</summary>
    GrantedInProcess,

    /// <summary>A load found it in the store. The process that granted it may still serve its holder.</summary>
    Recovered,

    /// <summary>The previous activation handed it over in a migration, or another one has changed it since this
    /// machine wrote it. Either way, this machine restores it after a data loss.</summary>
    Migrated,

    /// <summary>It was recovered or migrated, and this machine has extended it since.</summary>
    Claimed,
}
