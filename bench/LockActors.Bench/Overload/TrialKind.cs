namespace LockActors.Bench.Overload;

/// <summary>The setup and the load of a <see cref="Trial"/>.</summary>
internal enum TrialKind
{
    /// <summary>Two silos with grains that hold locks, and grains that acquire new keys.</summary>
    Overload,

    /// <summary>One silo that acquires new keys on all shards of a Redis Cluster.</summary>
    HungShard,

    /// <summary>Two silos that acquire new keys, of which half can hang.</summary>
    HungSilo,

    /// <summary>Bursts of new keys in a process without Orleans.</summary>
    BurstInProcess,

    /// <summary>Bursts of new keys from the grains of one silo.</summary>
    BurstOnSilo,
}
