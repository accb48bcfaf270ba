namespace LockActors;

/// <summary>The result of a release.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Reason">How the lease ended, if it was not held and the reason is known.</param>
/// <param name="HoldsLeft">The number of re-entrant holds that remain; the lock is free at 0.</param>
public readonly record struct ReleaseReply(
    ReleaseOutcome Outcome, EndReason Reason = EndReason.None, int HoldsLeft = 0)
{
    private readonly UncomparedFlag _repeated;
    private readonly UncomparedFlag _idempotent;
    private readonly UncomparedFlag _awaitsStoreAtServer;

    /// <summary>For how long a released read lock or permit still counts as held; normally zero. A service that has
    /// restarted does not know all holders of a shared lease, so it waits until their leases have expired.</summary>
    public TimeSpan StaysHeldFor { get; init; }

    /// <summary>Whether the released lease is still in the lease store, because this process cannot reach it.
    /// </summary>
    internal bool AwaitsStore { get; init; }

    /// <summary>Whether the released lease is still in the lease store, because the silo or server cannot reach it.
    /// That process keeps retrying, even after its client has exited.</summary>
    internal bool AwaitsStoreAtServer
    {
        get => _awaitsStoreAtServer.IsSet;
        init => _awaitsStoreAtServer = new(value);
    }

    /// <summary>Whether the store has yet to get the release, whichever process retries it.</summary>
    internal bool IsUnstored => AwaitsStore || AwaitsStoreAtServer;

    /// <summary>Whether a release that <see cref="AwaitsStore"/> may be repeated at another activation without its
    /// request id, because its holder had no re-entrant holds.</summary>
    internal bool IsIdempotent
    {
        get => _idempotent.IsSet;
        init => _idempotent = new(value);
    }

    /// <summary>Whether the hold had been released before this call. The reply still equals the original one, as
    /// callers that retry expect.</summary>
    internal bool IsRepeated
    {
        get => _repeated.IsSet;
        init => _repeated = new(value);
    }

    /// <summary>Whether the lease is gone, and the activation that answered cannot know why. A lease that has
    /// expired there may have been confirmed and released at another one.</summary>
    internal bool IsLeaseUnknown =>
        Outcome == ReleaseOutcome.NotHeld && Reason is EndReason.None or EndReason.Lost or EndReason.Expired;

    /// <summary>The attempt at a silent silo, if its standby has not found the lease. That attempt may be the one that
    /// has released it.</summary>
    internal Task<ReleaseReply>? EarlierAttempt { get; init; }

    /// <summary>Returns the reply of <see cref="EarlierAttempt"/> if that reports a release in time, and otherwise this
    /// one.</summary>
    internal async ValueTask<ReleaseReply> SettleAsync(
        TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken = default)
    {
        if (EarlierAttempt is not { } attempt)
        {
            return this;
        }

        await ((Task)attempt).WaitAsync(timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return attempt.IsCompletedSuccessfully
            && await attempt.ConfigureAwait(false) is { Outcome: ReleaseOutcome.Released } released
            ? released
            : this with { EarlierAttempt = null };
    }
}
