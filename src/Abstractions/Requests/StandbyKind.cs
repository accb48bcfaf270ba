namespace LockActors;

/// <summary>Whether a call has reached a standby, whose grain may still serve the key too.</summary>
internal enum StandbyKind : byte
{
    None,
    Plain,

    /// <summary>The cluster has a silo that counts holds only in its memory, and so frees a lock despite the holds in
    /// the store.</summary>
    BesideHoldsInMemory,
}
