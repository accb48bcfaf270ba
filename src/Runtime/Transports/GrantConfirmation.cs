namespace LockActors;

/// <summary>Confirms a provisional or late grant before its acquire returns. Until then the lease lasts only for the
/// service's <see cref="LockLimits.ConfirmWindow"/>, or has little validity left.</summary>
/// <param name="confirm">Makes one attempt. An exception ends the confirmation.</param>
/// <param name="giveBack">Gives up a lease that stays unconfirmed.</param>
/// <param name="release">Releases a lease that was confirmed after all, but which its caller did not get.</param>
/// <param name="isShutDown">Whether the transport has stopped, so that a retry cannot succeed.</param>
internal sealed class GrantConfirmation(
    LockGrant grant,
    Func<ValueTask<RenewReply>> confirm,
    Func<Task> giveBack,
    Func<Task> release,
    TimeProvider time,
    Func<bool> isShutDown)
{
    private static readonly TimeSpan HedgeAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>A grant that arrives at the end of the wait gets this long, even if it has no validity left.</summary>
    private static readonly TimeSpan LeastTime = TimeSpan.FromSeconds(2);

    private Task<RenewReply>? _answer;
    private string? _cause;

    /// <summary>How long the call for the grant took. A confirmation may take as long. Default: zero.</summary>
    public TimeSpan RoundTrip { get; init; }

    /// <summary>Combines a grant with the reply to its confirmation.</summary>
    public static AcquireReply Combine(LockGrant grant, in RenewReply confirm) => confirm.Outcome switch
    {
        RenewOutcome.Renewed => new AcquireReply(LockOutcome.Granted, grant with
        {
            Token = confirm.Token > grant.Token ? confirm.Token : grant.Token,
            ValidFor = confirm.ValidFor,
            CountedFrom = confirm.CountedFrom,
            Confirmed = true,
            MayKeep = grant.MayKeep && confirm.MayKeep,
        }),
        RenewOutcome.Lost => new AcquireReply(LockOutcome.Ended, Reason: confirm.Reason),
        _ => new AcquireReply(LockOutcome.Unavailable, Cause: confirm.Cause),
    };

    /// <summary>Retries while the grant is valid. After that it retries while the caller waits, for up to the TTL,
    /// because a silo that takes over finds the lease in the store.</summary>
    /// <returns>The confirmed grant; "ended" if the caller needs a new request; or "unavailable".</returns>
    public async Task<AcquireReply> RunAsync(TimeSpan waitUntil, CancellationToken cancellationToken)
    {
        var now = time.Monotonic();
        var whileWaiting = waitUntil - now < grant.Ttl ? waitUntil : now + grant.Ttl;
        var until = new[] { whileWaiting, grant.ValidUntil, now + RoundTrip + LeastTime }.Max();
        var retries = new RetryLoop(time, IsAnsweredAsync, static _ => { }) { HedgeAfter = HedgeAfter };
        if (await retries.RunAsync(until, cancellationToken).ConfigureAwait(false) && _answer is not null)
        {
            return Combine(grant, await _answer.ConfigureAwait(false));
        }

        // A process that exits right after cancelling would abort that call in the background.
        await giveBack().Observed().WaitAsync(BestEffortRetry.Courtesy, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        var waitsOn = until < waitUntil && time.Monotonic() + BestEffortRetry.Courtesy < waitUntil;
        return waitsOn
            ? new(LockOutcome.Ended)
            : new(LockOutcome.Unavailable, Cause: _cause ?? "the confirmation of its grant was not answered");
    }

    private async Task<bool> IsAnsweredAsync()
    {
        var attempt = AttemptAsync();
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully && await attempt.ConfigureAwait(false) is
            { Outcome: not (RenewOutcome.Renewed or RenewOutcome.Lost) } failure)
        {
            _cause = failure.Violation?.Message ?? failure.Cause;
            return isShutDown();
        }

        var first = Interlocked.CompareExchange(ref _answer, attempt, null);
        if (first is { IsCompletedSuccessfully: true, Result.Outcome: RenewOutcome.Lost }
            && attempt is { IsCompletedSuccessfully: true, Result.Outcome: RenewOutcome.Renewed })
        {
            // The attempts have reached two activations, and the lease would block the lock for its whole TTL.
            await release().ConfigureAwait(false);
        }

        return first is null;
    }

    private async Task<RenewReply> AttemptAsync() => await confirm().ConfigureAwait(false);
}
