namespace LockActors.Client;

/// <summary>Keeps a lease that its holder has released, until <see cref="AcquireOptions.MinHold"/> is over.</summary>
internal static class LateRelease
{
    /// <summary>Gives the lease the time that it needs, should this process end.</summary>
    public static Task ExtendAsync(ClientRuntime runtime, LockGrant grant, TimeSpan ttl) =>
        runtime.BestEffortRetry.RunAsync(
            async () => (await runtime.Service.RenewAsync(grant.Key, grant.LeaseId, ttl).ConfigureAwait(false))
                .Outcome != RenewOutcome.Unavailable,
            error => runtime.Log.RenewalThrew(error, grant.Key));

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
