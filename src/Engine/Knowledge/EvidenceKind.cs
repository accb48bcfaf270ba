namespace LockActors.Engine;

/// <summary>What a reply of the store shows about the lease in memory.</summary>
internal enum EvidenceKind : byte
{
    /// <summary>A load shows nothing that needs a reaction.</summary>
    None,

    /// <summary>The claim of a shared lease was refused, because its previous owner has issued a later token.</summary>
    LaterToken,

    /// <summary>The claim of a shared lease was refused, because its previous owner has extended it.</summary>
    LaterExpiry,

    /// <summary>An extension was refused for another lease, or for another epoch of this one. Or a verification has
    /// found another lease in the place of a recovered one that may be an upgrade.</summary>
    OtherLease,

    /// <summary>An extension was refused, and the key is free.</summary>
    NoLease,

    /// <summary>A verification has not found the lease.</summary>
    NotVerified,

    /// <summary>A load has found the lease as another activation has changed it: other holders, a higher token, an
    /// upgrade, the read lock of an upgrade that was undone, or a new lease for the same request.</summary>
    Successor,

    /// <summary>A load has found the lease of a scope in another epoch, or after a refused extension.</summary>
    OtherHolds,

    /// <summary>A load has found a shared lease under the id that it had before this machine claimed it.</summary>
    EarlierClaim,

    /// <summary>A load shows that a restore was refused for an earlier lease, which has ended.</summary>
    OutdatedLease,

    /// <summary>A load shows that the lease for which an extension was refused has gone.</summary>
    ObstacleGone,

    /// <summary>A load has found no other reason for a refused extension than that the lease is gone.</summary>
    GoneAtExtension,

    /// <summary>A load has found no other reason for a failed verification than that the lease is gone.</summary>
    GoneAtVerification,

    /// <summary>A load lacks the lease, which is still held after the reaction to any other evidence.</summary>
    Missing,
}
