namespace LockActors.Contracts;

/// <summary>A silo's answer to a <see cref="HandedOverLease"/>.</summary>
internal enum HandOverClaim : byte
{
    /// <summary>No grain of this silo restores the lease.</summary>
    None = 0,

    /// <summary>A grain restores the lease, with all of its holders and all of its time.</summary>
    Complete = 1,

    /// <summary>A grain restores the lease, but only as it has just read it from the store.</summary>
    FromStore = 2,
}
