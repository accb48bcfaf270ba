namespace LockActors.Client;

/// <summary>Defers the release of a lease until <see cref="AcquireOptions.MinHold"/> has elapsed.</summary>
internal static class MinHoldRelease
{
    /// <summary>Extends the lease so that it covers MinHold even if this process exits.</summary>
    public static Task ExtendAsync(SharedClientState runtime, LockGrant grant, TimeSpan ttl) =>
        runtime.BestEffortRetry.RunAsync(
            async () => (await runtime.Service.RenewAsync(grant.Key, grant.LeaseId, ttl).ConfigureAwait(false))
                .Outcome != RenewOutcome.Unavailable,
            error => runtime.Log.RenewalThrew(error, grant.Key));

    /// <summary>Notifies the service that the holder is done, so that the lease's expiry is not reported as a loss. A
    /// failure only affects that report, so it is not logged as a warning.</summary>
    public static Task AnnounceAsync(SharedClientState runtime, LockGrant grant, RequestId? hold) =>
        runtime.BestEffortRetry.RunAsync(
            async () =>
            {
                try
                {
                    return await runtime.Service.LetExpireAsync(grant.Key, grant.LeaseId, hold).ConfigureAwait(false)
                        != LetExpireOutcome.Unavailable;
                }
                catch (ObjectDisposedException)
                {
                    // No later attempt can succeed.
                    return true;
                }
            },
            error => runtime.Log.LetExpireFailed(error, grant.Key));

    /// <summary>Releases the lease when MinHold has elapsed. If the client is disposed first, the lease is left to
    /// expire, because it must not be released early.</summary>
    public static async Task SendAsync(SharedClientState runtime, LockGrant grant, RequestId? hold, TimeSpan until)
    {
        var left = until - runtime.Time.Monotonic();
        if (left > TimeSpan.Zero)
        {
            await Task.Delay(left, runtime.Time, runtime.Closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!runtime.IsClosed)
        {
            await LeaseRelease.SendAsync(runtime, grant, hold).ConfigureAwait(false);
        }
    }
}
