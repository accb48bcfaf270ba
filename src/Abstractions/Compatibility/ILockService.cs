using System.ComponentModel;

namespace LockActors;

public partial interface ILockService
{
    /// <summary>Obsolete. Equivalent to <see cref="RenewAsync"/>.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="claim">The granted lease.</param>
    /// <param name="ttl">The new time to live, within <see cref="LockLimits"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    [Obsolete("Use RenewAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask<RenewReply> ReclaimAsync(
        LockKey key, LeaseClaim claim, TimeSpan ttl, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(claim);
        return RenewAsync(key, claim.LeaseId, ttl, cancellationToken);
    }
}
