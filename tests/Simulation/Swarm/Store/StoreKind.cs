namespace LockActors.Simulation.Swarm;

/// <summary>The lease store that the switches of a run select.</summary>
internal enum StoreKind
{
    /// <summary>A model of Redis, which is several times as fast as the real store.</summary>
    ModelOfRedis,

    /// <inheritdoc cref="Switch.OwnStore"/>
    Own,

    /// <inheritdoc cref="Switch.RealScripts"/>
    Redis,

    /// <inheritdoc cref="Switch.Redlock"/>
    Redlock,

    /// <inheritdoc cref="Switch.GrainStorage"/>
    GrainStorage,

    /// <inheritdoc cref="Switch.LeaseFile"/>
    LeaseFile,
}
