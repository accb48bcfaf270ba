using LockActors.Monitoring;

namespace LockActors;

/// <summary>The low-level API of a lock service: acquire, renew, release and inspect leases. It is implemented in
/// process, over HTTP and over an Orleans cluster, and every implementation passes the same conformance
/// suite.</summary>
/// <remarks>Expected outcomes are returned, not thrown. Every outcome except <c>Unavailable</c> is definite. Methods
/// throw <see cref="OperationCanceledException"/> when cancelled; read-only methods throw
/// <see cref="LockUnavailableException"/> when the service does not respond.</remarks>
public partial interface ILockService
{
    /// <summary>Acquires a lock, waiting in the queue if the request allows it. Failed attempts are retried with the
    /// same request id until the wait timeout. If no reply arrives, the request is cancelled so that it leaves no lease
    /// behind.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="request">The lock request.</param>
    /// <param name="cancellationToken">Cancels the wait: the request leaves the queue, and a lease granted in the
    /// meantime is released.</param>
    ValueTask<AcquireReply> AcquireAsync(
        LockKey key, LockRequest request, CancellationToken cancellationToken = default);

    /// <summary>Confirms a provisional grant (<see cref="LockGrant.Confirmed"/> is false), which extends the lease to
    /// its full TTL.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="lease">The lease id.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<RenewReply> ConfirmAsync(LockKey key, LeaseId lease, CancellationToken cancellationToken = default);

    /// <summary>Renews a lease with a new TTL, counted from now. A renewal never shortens the lease; the reply states
    /// its validity.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="lease">The lease id.</param>
    /// <param name="ttl">The new time to live, within <see cref="LockLimits"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<RenewReply> RenewAsync(
        LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default);

    /// <summary>Renews a saved lease for its next holder, and gives it that holder's name. The lease may have ended
    /// long ago, so a service that does not know all holders of a lock is stricter than with a renewal. The default
    /// implementation calls <see cref="RenewAsync"/>, so a decorator must forward the call.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="request">The lease and its next holder.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<RenewReply> ResumeAsync(LockKey key, ResumeRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return RenewAsync(key, request.Lease, request.Ttl, cancellationToken);
    }

    /// <summary>The maximum number of leases that <see cref="RenewManyAsync"/> renews in one request. Default: 1,
    /// renewals are not batched.</summary>
    int MaxRenewals => 1;

    /// <summary>Renews several leases. The default implementation calls <see cref="RenewAsync"/> for each in
    /// turn.</summary>
    /// <param name="renewals">The leases; at most <see cref="MaxRenewals"/> if that is greater than 1.</param>
    /// <param name="cancellationToken">Cancels the wait for the replies.</param>
    /// <returns>One reply for each lease, in the same order.</returns>
    async ValueTask<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(renewals);
        var replies = new RenewReply[renewals.Count];
        for (var i = 0; i < replies.Length; i++)
        {
            var (key, lease, ttl) = renewals[i];
            replies[i] = await RenewAsync(key, lease, ttl, cancellationToken).ConfigureAwait(false);
        }

        return replies;
    }

    /// <summary>Releases one hold of a lease. A re-entrant lease can have several holds; releasing the last one frees
    /// the lock.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="lease">The lease id.</param>
    /// <param name="hold">The id of the request whose hold to release, which makes the call idempotent; null for the
    /// newest hold.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<ReleaseReply> ReleaseAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default);

    /// <summary>Marks one hold as finished without releasing it: the lock stays held until its lease expires or is
    /// released. If every hold is finished, the expiry counts as a release: it is not reported as a loss, and no
    /// <see cref="LockLimits.LockDelay"/> follows. A renewal does not undo this. The default implementation returns
    /// <see cref="LetExpireOutcome.Unsupported"/>, so a decorator must forward the call.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="lease">The lease id.</param>
    /// <param name="hold">The id of the request whose hold is finished; null for the newest hold.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<LetExpireOutcome> LetExpireAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default) =>
        new(LetExpireOutcome.Unsupported);

    /// <summary>Cancels an acquire request in any state: a queued request leaves the queue, a granted one is released,
    /// and one that has not arrived yet is refused when it does.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="request">The request id.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<CancelOutcome> CancelAsync(
        LockKey key, RequestId request, CancellationToken cancellationToken = default);

    /// <summary>Revokes (force-releases) another client's lease. The holder does not notice until its next renewal or
    /// the end of its validity, so only a resource that checks fencing tokens is safe from it.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="token">The fencing token of the lease to revoke, so that a later lease is not affected; null for
    /// the current lease.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token = null, CancellationToken cancellationToken = default);

    /// <summary>Revokes (force-releases) another client's lease, and records who did so and why. The default
    /// implementation ignores the note.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="token">The fencing token of the lease to revoke; null for the current lease.</param>
    /// <param name="note">Who revokes the lease and why; see <see cref="RevokeNote.Check"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token, RevokeNote note, CancellationToken cancellationToken = default) =>
        RevokeAsync(key, token, cancellationToken);

    /// <summary>Checks whether a waiting request is part of a deadlock and should be cancelled to break it. Call it
    /// after 250 ms of waiting and then periodically, because the service remembers the caller's held locks only
    /// briefly. The default implementation finds nothing, so a decorator must forward the call.</summary>
    /// <param name="key">The awaited lock.</param>
    /// <param name="query">The waiting request and the locks that its caller holds.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    /// <returns>The locks in the cycle, starting with this one. Empty if there is no deadlock, if a newer request is
    /// the victim, or if a lock did not respond.</returns>
    ValueTask<IReadOnlyList<DeadlockLink>> FindDeadlockAsync(
        LockKey key, DeadlockQuery query, CancellationToken cancellationToken = default) => new([]);

    /// <summary>Returns a snapshot of one lock, including its waiters.</summary>
    /// <param name="key">The lock key. A lock that is not in use is reported as free.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    ValueTask<LockSnapshot> GetAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Returns one page of the locks that are in use.</summary>
    /// <param name="query">The filters and page size; see <see cref="LockQuery.Check"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    /// <exception cref="ArgumentException">The query violates a limit.</exception>
    ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken = default);

    /// <summary>Finds an optional capability, such as <see cref="ILockMonitor"/>. A decorator must forward this call to
    /// its inner service. Otherwise a grain's locks are not released at its deactivation, renewals lose their request
    /// context, and health checks miss the store's findings.</summary>
    /// <param name="serviceType">The type of the capability.</param>
    /// <returns>Null if there is none. By default, this object if it has that type.</returns>
    object? GetService(Type serviceType) => serviceType.IsInstanceOfType(this) ? this : null;
}
