namespace LockActors.Silo.Settings;

/// <summary>The placement strategy for lock grains.</summary>
internal enum PlacementKind
{
    /// <summary>Activates a lock grain on the silo that gets its first call, such as a client's gateway.</summary>
    Local = 0,

    /// <summary>Where memory and processor are least used; Orleans' default.</summary>
    Resources = 1,

    /// <summary>On a random silo.</summary>
    Random = 2,

    /// <summary>By the hash of the key.</summary>
    Hash = 3,
}
