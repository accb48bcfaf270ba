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

    /// <summary>Checks before a revoke that no proxy changes its key, and logs a failure. An older server trusts the
    /// path, and would revoke a different lock.</summary>
    private async ValueTask<bool> ReachesKeyAsync(LockKey key, CancellationToken cancellationToken)
    {
        if (!HttpSender.MayBeChanged(key))
        {
            return true;
        }

        try
        {
            await GetAsync(key, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (LockUnavailableException error)
        {
            _log.NotRevoked(_calls.Server, key, error.Message.TrimEnd('.'));
            return false;
        }
    }
}
