using System.Collections.Concurrent;
using LockActors.Monitoring;

namespace LockActors.Cli.Commands;

/// <summary>Decorates the lock service for <c>lockctl run</c>. It tracks which lock is awaited, and which releases are
/// still unanswered.</summary>
internal sealed class TrackingLockService(ILockService service) : ILockService
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<LeaseId, (LockKey Key, RequestId? Hold)> _unanswered = new();

    /// <summary>The most recently requested lock.</summary>
    public LockKey Asked { get; private set; }

    /// <summary>A lock whose release reported that it had been lost.</summary>
    public LockKey? Lost { get; private set; }

    public int MaxRenewals => service.MaxRenewals;

    /// <summary>Retries the unanswered releases. A client that fails to get all its locks waits only briefly while it
    /// releases the first ones, and its background retries would end with lockctl.</summary>
    public Task FinishReleasesAsync(TimeProvider time) => Task.WhenAll(_unanswered.Select(release =>
        new BestEffortRetry(time, ReleaseTimeout).RunAsync(
            async () => (await ReleaseAsync(release.Value.Key, release.Key, release.Value.Hold).ConfigureAwait(false))
                .Outcome != ReleaseOutcome.Unavailable,
            static _ => { })));

    public ValueTask<AcquireReply> AcquireAsync(
        LockKey key, LockRequest request, CancellationToken cancellationToken = default)
    {
        Asked = key;
        return service.AcquireAsync(key, request, cancellationToken);
    }

    public async ValueTask<ReleaseReply> ReleaseAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default)
    {
        var isFirst = _unanswered.TryAdd(lease, (key, hold));
        if (isFirst && service.Find<IStoreBackedLockService>() is { } store)
        {
            // Only the store knows whether another process has revoked the lease since its last renewal.
            await store.RefreshAsync(key).ConfigureAwait(false);
        }

        var reply = await service.ReleaseAsync(key, lease, hold, cancellationToken).ConfigureAwait(false);
        if (reply.Outcome != ReleaseOutcome.Unavailable)
        {
            _unanswered.TryRemove(lease, out _);
        }

        // A repeated release may find nothing because the first one worked.
        if (reply is { Outcome: ReleaseOutcome.NotHeld, Reason: not EndReason.Released }
            && (isFirst || reply.Reason == EndReason.Revoked))
        {
            Lost = key;
        }

        return reply;
    }

    public ValueTask<LetExpireOutcome> LetExpireAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default) =>
        service.LetExpireAsync(key, lease, hold, cancellationToken);

    public ValueTask<RenewReply> ConfirmAsync(
        LockKey key, LeaseId lease, CancellationToken cancellationToken = default) =>
        service.ConfirmAsync(key, lease, cancellationToken);

    public ValueTask<RenewReply> RenewAsync(
        LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        service.RenewAsync(key, lease, ttl, cancellationToken);

    public ValueTask<RenewReply> ResumeAsync(
        LockKey key, ResumeRequest request, CancellationToken cancellationToken = default) =>
        service.ResumeAsync(key, request, cancellationToken);

    [Obsolete("Use RenewAsync.")]
    public ValueTask<RenewReply> ReclaimAsync(
        LockKey key, LeaseClaim claim, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        service.ReclaimAsync(key, claim, ttl, cancellationToken);

    public ValueTask<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken = default) =>
        service.RenewManyAsync(renewals, cancellationToken);

    public ValueTask<CancelOutcome> CancelAsync(
        LockKey key, RequestId request, CancellationToken cancellationToken = default) =>
        service.CancelAsync(key, request, cancellationToken);

    public ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token = null, CancellationToken cancellationToken = default) =>
        service.RevokeAsync(key, token, cancellationToken);

    public ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token, RevokeNote note, CancellationToken cancellationToken = default) =>
        service.RevokeAsync(key, token, note, cancellationToken);

    public ValueTask<IReadOnlyList<DeadlockLink>> FindDeadlockAsync(
        LockKey key, DeadlockQuery query, CancellationToken cancellationToken = default) =>
        service.FindDeadlockAsync(key, query, cancellationToken);

    public ValueTask<LockSnapshot> GetAsync(LockKey key, CancellationToken cancellationToken = default) =>
        service.GetAsync(key, cancellationToken);

    public ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken = default) =>
        service.ListAsync(query, cancellationToken);

    public object? GetService(Type serviceType) => service.GetService(serviceType);
}
