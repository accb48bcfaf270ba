namespace LockActors.Chaos;

/// <summary>Where the leases of a run are.</summary>
internal enum Setup
{
    Redis,
    Replicas,
    Sentinel,
    Quorum,
    Postgres,
    Awaited,

    /// <summary>One Redis, and no fault.</summary>
    Healthy,

    /// <summary>A Redis Cluster. New setups come last, because a setup's number is a part of its seed.</summary>
    Cluster,

    /// <summary>A quorum whose restarted masters catch up.</summary>
    CatchUp,

    /// <summary>One Redis, and an application's silos with Orleans' defaults, which rely on standbys.</summary>
    Defaults,

    /// <summary>The silos of <see cref="Defaults"/> on a quorum.</summary>
    DefaultsQuorum,

    /// <summary>The silos of <see cref="Defaults"/> on Redis grain storage.</summary>
    DefaultsStorage,
}
