namespace LockActors.Silo.Settings;

/// <summary>How silos discover each other: where the membership table is stored.</summary>
internal enum ClusteringKind
{
    /// <summary>One silo keeps the table in memory: for one machine and for development.</summary>
    Localhost = 0,

    /// <summary>The table is in Redis.</summary>
    Redis = 1,
}
