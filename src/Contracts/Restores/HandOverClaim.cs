namespace LockActors.Contracts;

/// <summary>A silo's answer to a <see cref="HandedOverLease"/>.</summary>
internal enum HandOverClaim : byte
{
    /// <summary>No grain of this silo restores the lease.</summary>
    None = 0,

    /// <summary>A grain restores the lease, and knows all of its holders.</summary>
    Complete = 1,

    /// <summary>A grain restores the lease, but knows only the holders that it has just read from the store.</summary>
    FromStore = 2,
}
