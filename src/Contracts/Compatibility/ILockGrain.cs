using System.ComponentModel;

namespace LockActors.Contracts;

public partial interface ILockGrain
{
    /// <summary>Obsolete. Equivalent to <see cref="RenewAsync"/>; clients of the first release call it after a silo
    /// crash.</summary>
    /// <param name="claim">The granted lease.</param>
    [Obsolete("Use RenewAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Reclaim")]
    ValueTask<RenewResult> ReclaimAsync(ClaimCall claim) => RenewAsync(claim.LeaseId, claim.Ttl);
}
