namespace LockActors.Client;

/// <summary>Defers the release of a lease until <see cref="AcquireOptions.MinHold"/> has elapsed.</summary>
internal static class DelayedRelease
{
    /// <summary>Extends the lease so that it covers MinHold even if this process exits.</summary>
    public static async Task ExtendAsync(ClientRuntime runtime, LeaseHold hold, TimeSpan ttl)
    {
        var isAnswered = false;
        await runtime.BestEffortRetry.RunAsync(
            async () =>
            {
                var reply = await hold.RenewAsync(runtime.Service, ttl).ConfigureAwait(false);
                isAnswered = reply.Outcome != RenewOutcome.Unavailable;
                return isAnswered || runtime.Shutdown.IsShutDown;
            },
            error => runtime.Log.RenewalThrew(error, hold.Key)).ConfigureAwait(false);
        if (!isAnswered)
        {
            runtime.Log.RenewalThrew(new TimeoutException("The lease was not extended to its MinHold."), hold.Key);
        }
    }

    /// <summary>Notifies the service that the holder is done, so that the lease's expiry is not reported as a loss. A
    /// failure only affects that report, so it is not logged as a warning.</summary>
    public static Task AnnounceAsync(ClientRuntime runtime, LeaseHold hold) =>
        runtime.BestEffortRetry.RunAsync(
            async () =>
            {
                try
                {
                    return await hold.LetExpireAsync(runtime.Service).ConfigureAwait(false)
                        != LetExpireOutcome.Unavailable || runtime.Shutdown.IsShutDown;
                }
                catch (ObjectDisposedException)
                {
                    // No later attempt can succeed.
                    return true;
                }
            },
            error => runtime.Log.LetExpireFailed(error, hold.Key));

    /// <summary>Releases the lease when MinHold has elapsed. If the client is disposed first, the lease is left to
    /// expire, because it must not be released early.</summary>
    public static async Task SendAsync(ClientRuntime runtime, LeaseHold hold, TimeSpan until)
    {
        var left = until - runtime.Time.Monotonic();
        if (left > TimeSpan.Zero)
        {
            await Task.Delay(left, runtime.Time, runtime.Closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!runtime.IsClosed)
        {
            await LeaseRelease.SendAsync(runtime, hold).ConfigureAwait(false);
        }
    }
}
