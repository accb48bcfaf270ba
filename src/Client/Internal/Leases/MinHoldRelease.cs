namespace LockActors.Client;

/// <summary>Keeps a lease that its holder has released, until <see cref="AcquireOptions.MinHold"/> is over.</summary>
internal static class MinHoldRelease
{
    /// <summary>Gives the lease the time that it needs, should this process end.</summary>
    public static Task ExtendAsync(ClientRuntime runtime, LockGrant grant, TimeSpan ttl) =>
        runtime.BestEffortRetry.RunAsync(
            async () => (await runtime.Service.RenewAsync(grant.Key, grant.LeaseId, ttl).ConfigureAwait(false))
                .Outcome != RenewOutcome.Unavailable,
            error => runtime.Log.RenewalThrew(error, grant.Key));

    /// <summary>Tells the service that the holder is done, so that the end of the lease is not reported as a loss. A
    /// failure costs only that report, so it is no warning.</summary>
    public static Task AnnounceAsync(ClientRuntime runtime, LockGrant grant, RequestId? hold) =>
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

    /// <summary>Releases the lease when the time has come. A client that is disposed of before leaves it to its end,
    /// for no release may come too soon.</summary>
    public static async Task SendAsync(ClientRuntime runtime, LockGrant grant, RequestId? hold, TimeSpan until)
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
