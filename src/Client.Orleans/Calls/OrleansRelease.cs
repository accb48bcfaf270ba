using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A release over Orleans. A silo can remove the lease and pause before it answers. The standby at which the
/// call is repeated then finds no lease, and only that silo can say that the lock was not lost.</summary>
internal sealed class OrleansRelease(LeaseId lease, RequestId? hold)
{
    /// <summary>How long a caller without a timeout of its own waits for that silo.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The result of the attempts that were repeated elsewhere: that of one that released, if any did.
    /// </summary>
    private Task<ReleaseResult>? _earlierAttempts;

    /// <summary>The age of the failover when the call was sent; null if no silo was silent.</summary>
    private TimeSpan? _silence;

    public LockCall<ILockGrain, OrleansRelease, ReleaseResult> Call =>
        new(static (grain, it) => it.SendAsync(grain), this)
        {
            OnRetriedElsewhere = static (it, late) => it._earlierAttempts =
                it._earlierAttempts is { } earlier ? PreferReleasedAsync(earlier, late).Observed() : late,
            OnDetour = static (it, detour) =>
                it._silence = detour.Cluster is { UsesStandbys: true, Silent: not [] } ? detour.Age : null,
        };

    /// <param name="result">The answer to the last attempt, or null if there is none.</param>
    /// <param name="isRetried">Whether the caller repeats a release whose outcome is unknown, and then waits for the
    /// earlier attempts by itself.</param>
    public ReleaseReply ReplyOf(ReleaseResult? result, bool isRetried)
    {
        var reply = result is null ? new(ReleaseOutcome.Unavailable) : Read(result);
        // The release that this one repeats may be its own earlier attempt.
        reply = _earlierAttempts is null ? reply : reply with { IsRepeated = false };
        var mayHaveSucceeded = reply.IsLeaseUnknown || (isRetried && reply.Outcome == ReleaseOutcome.Unavailable);
        return mayHaveSucceeded && _earlierAttempts is { } earlier ? WithEarlierAttempt(reply, earlier) : reply;
    }

    /// <summary>Waits for the silent silo after a reply that has found no lease. The call may itself be a retry, such
    /// as that of an HTTP client, so if it has made no attempt there, it asks the lock's grain now.</summary>
    /// <remarks>An earlier attempt has run before the silence began, so the wait counts from then. Later in a long
    /// silence, the release of a lost lease does not wait.</remarks>
    public ValueTask<ReleaseReply> SettleAsync(
        ReleaseReply reply, ILockGrain grain, TimeProvider time, CancellationToken cancellationToken) =>
        reply.EarlierAttempt is null && _silence is { } silence && silence < Patience
            ? WithEarlierAttempt(reply, SendAsync(grain).AsTask())
                .SettleAsync(Patience - silence, time, cancellationToken)
            : reply.SettleAsync(Patience, time, cancellationToken);

    private static async Task<ReleaseResult> PreferReleasedAsync(Task<ReleaseResult> one, Task<ReleaseResult> other)
    {
        var first = await Task.WhenAny(one, other).ConfigureAwait(false);
        return first.IsCompletedSuccessfully
            && await first.ConfigureAwait(false) is { Outcome: ReleaseOutcome.Released } released
            ? released
            : await (first == one ? other : one).ConfigureAwait(false);
    }

    private static ReleaseReply WithEarlierAttempt(ReleaseReply reply, Task<ReleaseResult> attempt) =>
        reply with { EarlierAttempt = ReadAsync(attempt).Observed() };

    private static ReleaseReply Read(ReleaseResult result) => new(result.Outcome, result.Reason, result.HoldsLeft)
    {
        AwaitsStoreAtServer = result.AwaitsStore,
        IsRepeated = result.IsRepeated,
        StaysHeldFor = result.StaysHeldFor,
    };

    private static async Task<ReleaseReply> ReadAsync(Task<ReleaseResult> attempt) =>
        Read(await attempt.ConfigureAwait(false));

    private ValueTask<ReleaseResult> SendAsync(ILockGrain grain) => grain.ReleaseAsync(lease.ToBits(), hold?.Value);
}
