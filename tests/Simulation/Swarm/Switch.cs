namespace LockActors.Simulation.Swarm;

/// <summary>A part of the world that each seed turns on or off. With all of them off, Orleans clients take an exclusive
/// lock at one healthy silo on one Redis.</summary>
internal enum Switch
{
    // Callers
    GrainCallers,
    HttpCallers,

    /// <summary>Orleans clients that call the grain's own methods.</summary>
    ProtocolCallers,

    /// <summary>Processes with a lock service of their own on the store.</summary>
    DirectCallers,

    // Features
    Readers,
    Upgrades,
    Permits,

    /// <summary>A re-entrancy scope acquires its lock again.</summary>
    NestedScopes,

    /// <summary>Several processes use the same scope.</summary>
    SharedScopes,
    MinHold,
    SavedLocks,
    Handoffs,
    Caching,
    Revokes,
    Cancellations,

    /// <summary>Holders read the state of their lock.</summary>
    Queries,
    ShortTtls,

    /// <summary>Nothing calls the lock for so long that its actors are evicted.</summary>
    LongIdleTimes,

    // Clusters
    SecondSilo,
    ThirdSilo,
    FourthSilo,

    /// <summary>One more silo, which has no lock grains.</summary>
    WebSilo,
    NoStandbys,
    TenantFilter,
    SlowFilter,

    /// <summary>A silent silo is declared dead after 3 s, as on the lock server, instead of 15 s.</summary>
    FastDetection,

    /// <summary>The store is an application's own, which records no holders and loses no data.</summary>
    OwnStore,

    /// <summary>A key is read before its first write, as in grain storage.</summary>
    LoadBeforeWrite,

    // Faults that strike once, and last for a while
    SiloPauses,
    SiloKills,
    Shutdowns,

    /// <summary>Orleans deactivates the lock's grain, which then migrates.</summary>
    Deactivations,
    CallerPauses,
    CallerKills,

    /// <summary>A silo is cut off from one other silo, or from all.</summary>
    SiloCuts,

    /// <summary>A caller is cut off from one silo, or from all.</summary>
    CallerCuts,

    /// <summary>One process is cut off from the store.</summary>
    StoreCuts,
    LoadShedding,
    StoreStalls,
    DataLoss,

    /// <summary>A replica that lacks the last write becomes the master.</summary>
    Failovers,

    /// <summary>A client of another lock library takes the key.</summary>
    ThirdPartyLocks,

    // Faults of single messages
    LateMessages,
    LostMessages,
    RepeatedMessages,

    /// <summary>Any call may reach a standby instead of its grain, whatever the router has chosen.</summary>
    AnyActivation,

    /// <summary>A store call times out, although it has taken effect or will do so.</summary>
    StoreTimeouts,

    // Other faults
    ClockErrors,
    CoincidingFaults,
    FaultsAfterRecovery,

    // A seed draws the switches in this order, so later ones stand last.

    /// <summary>The Redis counts permits and lets lock services share a lock, as a single Redis does. Otherwise it
    /// leaves that to the silos, as a Redlock quorum does.</summary>
    SingleRedis,

    /// <summary>All silos choose the same id when they claim a shared lease, as two otherwise do once in 32,768 times.
    /// It has no effect on a quorum, in a store without journals, or in one that loses data, for which SAFETY assumes
    /// different ids.</summary>
    SameClaimIds,

    /// <summary>The store is the product's own for one Redis, with its Lua scripts, instead of a model.</summary>
    RealScripts,

    /// <summary>The store is the product's own for a quorum of three masters, with its Lua scripts. It takes precedence
    /// over <see cref="RealScripts"/>, and <see cref="OwnStore"/> over both.</summary>
    Redlock,

    /// <summary>One master of a quorum hangs, or one process is cut off from it.</summary>
    MasterCuts,

    /// <summary>That same master restarts, empty or from a snapshot that lacks its last write.</summary>
    MasterRestarts,

    /// <summary>Several flows take the lock in the same mode just before the first fault. Many of them outlast the
    /// fault and a grace period, so that activations know different holders of one lease.</summary>
    Crowds,

    /// <summary>So many readers take the lock just before the first fault that it records the next ones in the
    /// background.</summary>
    HotReaders,

    /// <summary>The <see cref="DirectCallers"/> take read locks and permits too, beside those of the cluster. It needs
    /// <see cref="RealScripts"/> or a <see cref="LeaseFile"/>, because no other store of a run has leases of several
    /// lock services.</summary>
    SharingServices,

    /// <summary>The store is the product's own for a grain storage, such as PostgreSQL. Only silos can use it. It takes
    /// precedence over every store but <see cref="OwnStore"/>.</summary>
    GrainStorage,

    /// <summary>Each holder of permits has a limit of its own.</summary>
    MixedLimits,

    /// <summary>A replica or a snapshot lacks up to eight writes of the lock, instead of one.</summary>
    LongLags,

    /// <summary>The store is the product's own for a lease file. Every other switch for a store takes precedence.
    /// </summary>
    LeaseFile,

    /// <summary>One silo gets no answer to its lookup of the lock's grain, and holds all calls of that grain meanwhile.
    /// </summary>
    LookupStalls,
}
