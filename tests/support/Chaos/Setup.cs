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

    /// <summary>One Redis, and silos with Orleans' default membership and directory, which rely on standbys.</summary>
    Defaults,
}
