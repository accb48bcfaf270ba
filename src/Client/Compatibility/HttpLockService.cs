using System.ComponentModel;

namespace LockActors.Client.Http;

public sealed partial class HttpLockService
{
    /// <inheritdoc cref="ILockService.ReclaimAsync"/>
    [Obsolete("Use RenewAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ValueTask<RenewReply> ReclaimAsync(
        LockKey key, LeaseClaim claim, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        RenewAsync(key, claim.LeaseId, ttl, cancellationToken);
}
