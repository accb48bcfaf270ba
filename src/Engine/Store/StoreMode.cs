namespace LockActors.Engine;

/// <summary>How a machine uses its lease store, and who else may change a lease there.</summary>
internal enum StoreMode : byte
{
    /// <summary>The store keeps nothing, so the machine's memory is the only state.</summary>
    InMemory,

    /// <summary>A program drives the machine itself, reads the store once, and passes the result to the machine.
    /// </summary>
    LoadedByCaller,

    /// <summary>A process without a server. It never takes a key over from another process, so after a data loss it
    /// leaves a lease that it has only loaded to the process that granted it.</summary>
    LocalService,

    /// <summary>A silo whose store has no journals, so that only the granting activation knows all holders.</summary>
    Silo,

    /// <summary>A silo that writes every reader, permit and hold to the store before it answers.</summary>
    SiloWithJournals,
}
