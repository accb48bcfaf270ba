namespace LockActors.Silo.Settings;

/// <summary>Which grain directory the cluster uses; all its silos must use the same.</summary>
internal enum DirectoryKind
{
    /// <summary>Orleans' default, eventually consistent.</summary>
    Local = 0,

    /// <summary>Consistent over changes of membership; experimental in Orleans 10.2.</summary>
    Distributed = 1,

    /// <summary>The distributed directory with evenly sized partitions, and each grain on the silo that owns its entry.
    /// <see cref="PlacementKind"/> has no effect.</summary>
    Colocated = 2,
}
