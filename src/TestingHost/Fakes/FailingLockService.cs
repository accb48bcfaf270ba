using System.Collections.Concurrent;
using LockActors.Monitoring;

namespace LockActors.TestingHost;

/// <summary>A lock service that fails the calls for some keys at once, and passes all others on.</summary>
internal sealed class FailingLockService(ILockService inner) : ILockService
{
    private const string Cause = "the test has called FakeLocks.MakeUnavailable";

    public enum Fault
    {
        None,
        Refused,
        Unavailable,
    }

    public ConcurrentDictionary<LockKey, Fault> Faults { get; } = new();

    public int MaxRenewals => inner.MaxRenewals;

    public ValueTask<AcquireReply> AcquireAsync(
        LockKey key, LockRequest request, CancellationToken cancellationToken = default) =>
        Faults.GetValueOrDefault(key) switch
        {
            Fault.Refused => new(
                new AcquireReply(request.Wait > TimeSpan.Zero ? LockOutcome.TimedOut : LockOutcome.Busy)),
            Fault.Unavailable => new(new AcquireReply(LockOutcome.Unavailable, Cause: Cause)),
            _ => inner.AcquireAsync(key, request, cancellationToken),
        };

    public async ValueTask<RenewReply> RenewAsync(
        LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        await FailRenewalAsync(key, cancellationToken).ConfigureAwait(false)
            ?? await inner.RenewAsync(key, lease, ttl, cancellationToken).ConfigureAwait(false);

    public async ValueTask<RenewReply> ResumeAsync(
        LockKey key, ResumeRequest request, CancellationToken cancellationToken = default) =>
        await FailRenewalAsync(key, cancellationToken).ConfigureAwait(false)
            ?? await inner.ResumeAsync(key, request, cancellationToken).ConfigureAwait(false);

    [Obsolete("Use RenewAsync.")]
    public async ValueTask<RenewReply> ReclaimAsync(
        LockKey key, LeaseClaim claim, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        await FailRenewalAsync(key, cancellationToken).ConfigureAwait(false)
            ?? await inner.ReclaimAsync(key, claim, ttl, cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken = default)
    {
        List<RenewReply> replies = [];
        foreach (var renewal in renewals)
        {
            replies.Add(await FailRenewalAsync(renewal.Key, cancellationToken).ConfigureAwait(false)
                ?? (await inner.RenewManyAsync([renewal], cancellationToken).ConfigureAwait(false))[0]);
        }

        return replies;
    }

    public ValueTask<RenewReply> ConfirmAsync(
        LockKey key, LeaseId lease, CancellationToken cancellationToken = default) =>
        inner.ConfirmAsync(key, lease, cancellationToken);

    public ValueTask<ReleaseReply> ReleaseAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default) =>
        inner.ReleaseAsync(key, lease, hold, cancellationToken);

    public ValueTask<LetExpireOutcome> LetExpireAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default) =>
        inner.LetExpireAsync(key, lease, hold, cancellationToken);

    public ValueTask<CancelOutcome> CancelAsync(
        LockKey key, RequestId request, CancellationToken cancellationToken = default) =>
        inner.CancelAsync(key, request, cancellationToken);

    public ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token = null, CancellationToken cancellationToken = default) =>
        inner.RevokeAsync(key, token, cancellationToken);

    public ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token, RevokeNote note, CancellationToken cancellationToken = default) =>
        inner.RevokeAsync(key, token, note, cancellationToken);

    public ValueTask<IReadOnlyList<DeadlockLink>> FindDeadlockAsync(
        LockKey key, DeadlockQuery query, CancellationToken cancellationToken = default) =>
        inner.FindDeadlockAsync(key, query, cancellationToken);

    public ValueTask<LockSnapshot> GetAsync(LockKey key, CancellationToken cancellationToken = default) =>
        inner.GetAsync(key, cancellationToken);

    public ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken = default) =>
        inner.ListAsync(query, cancellationToken);

    public object? GetService(Type serviceType) => inner.GetService(serviceType);

    /// <summary>Returns the reply of an unavailable lock, or null. A lease that has ended is reported as lost in any
    /// case, so that a test can combine both.</summary>
    private async ValueTask<RenewReply?> FailRenewalAsync(LockKey key, CancellationToken cancellationToken) =>
        Faults.GetValueOrDefault(key) == Fault.Unavailable
        && (await inner.GetAsync(key, cancellationToken).ConfigureAwait(false)).Holder is not null
            ? new RenewReply(RenewOutcome.Unavailable, Cause: Cause)
            : null;
}
