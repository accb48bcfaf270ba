using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A release over Orleans. A silo can remove the lease and pause before it answers. The standby at which the
/// call is repeated then finds no lease, and only that silo can say that the lock was not lost.</summary>
internal sealed class OrleansRelease(LeaseId lease, RequestId? hold)
{
    /// <summary>How long a caller without a timeout of its own waits for that silo.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private Task<ReleaseResult>? _firstAttempt;

    public LockCall<ILockGrain, OrleansRelease, ReleaseResult> Call =>
        new(static (grain, it) => it.SendAsync(grain), this)
        {
            OnRetriedElsewhere = static (it, late) => it._firstAttempt ??= late,
        };

    /// <param name="result">The answer to the last attempt, or null if there is none.</param>
    public ReleaseReply ReplyOf(ReleaseResult? result)
    {
        var reply = result is null ? new(ReleaseOutcome.Unavailable) : Read(result);
        return reply.IsLeaseUnknown && _firstAttempt is { } first
            ? reply with { EarlierAttempt = ReadAsync(first).Observed() }
            : reply;
    }

    private static ReleaseReply Read(ReleaseResult result) => new(result.Outcome, result.Reason, result.HoldsLeft)
    {
        IsRepeated = result.IsRepeated,
        StaysHeldFor = result.StaysHeldFor,
    };

    private static async Task<ReleaseReply> ReadAsync(Task<ReleaseResult> attempt) =>
        Read(await attempt.ConfigureAwait(false));

    private ValueTask<ReleaseResult> SendAsync(ILockGrain grain) => grain.ReleaseAsync(lease.ToBits(), hold?.Value);
}
