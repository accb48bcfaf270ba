namespace LockActors.Client;

/// <summary>Confirms a provisional grant before its acquire returns. Until then the lease lasts only for the service's
/// <see cref="LockLimits.ConfirmWindow"/>, and would not survive what its TTL promises.</summary>
internal static class GrantConfirmation
{
    private static readonly TimeSpan HedgeAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>Retries while the grant is valid. After that it retries while the caller waits, for up to the TTL,
    /// because a silo that takes over finds the lease in the store. A lease that stays unconfirmed is released.
    /// </summary>
    /// <returns>The confirmed grant; "ended" if the caller needs a new request; or "unavailable".</returns>
    public static async Task<AcquireReply> RunAsync(
        ClientRuntime runtime, LeaseHold hold, TimeSpan waitUntil, CancellationToken cancellationToken)
    {
        var grant = hold.Grant;
        var answer = new TaskCompletionSource<RenewReply>();
        string? cause = null;
        var expiry = runtime.Time.Monotonic().After(grant.Ttl);
        var until = new TimeSpan(Math.Max(grant.ValidUntil.Ticks, Math.Min(waitUntil.Ticks, expiry.Ticks)));
        var retries = new RetryLoop(runtime.Time, IsAnsweredAsync, error => runtime.Log.RenewalThrew(error, hold.Key))
        {
            HedgeAfter = HedgeAfter,
        };
        if (await retries.RunAsync(until, cancellationToken).ConfigureAwait(false))
        {
            var reply = await answer.Task.ConfigureAwait(false);
            return PendingAcquire.Confirmed(reply.MayKeep ? grant : grant with { MayKeep = false }, reply);
        }

        // A process that exits right after cancelling would abort a release in the background.
        Task release = LeaseRelease.SendAsync(runtime, hold).AsTask();
        await release.Observed().WaitAsync(BestEffortRetry.Courtesy, runtime.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        var waitsOn = until < waitUntil && runtime.Time.Monotonic() + BestEffortRetry.Courtesy < waitUntil;
        return waitsOn ? new(LockOutcome.Ended) : new(LockOutcome.Unavailable, Cause: cause);

        async Task<bool> IsAnsweredAsync()
        {
            var reply = await hold.ConfirmAsync(runtime.Service).ConfigureAwait(false);
            cause = reply.Violation?.Message ?? reply.Cause;
            return reply.Outcome is RenewOutcome.Renewed or RenewOutcome.Lost && answer.TrySetResult(reply);
        }
    }
}
