using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>Releases a lease to the service, retrying until it gets a reply or times out.</summary>
internal static class LeaseRelease
{
    /// <returns>Whether the lock was still held. An exception from the service counts as no reply.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<bool> SendAsync(ClientRuntime runtime, LeaseHold hold)
    {
        var begun = runtime.Time.Monotonic();
        var reply = new ReleaseReply(ReleaseOutcome.Unavailable);
        Task<ReleaseReply>? late = null;
        try
        {
            // An in-process service completes synchronously.
            var first = hold.ReleaseAsync(runtime.Service);
            if (first.IsCompleted)
            {
                reply = await first.ConfigureAwait(false);
            }
            else
            {
                late = first.AsTask();
                reply = await late.WaitAsync(runtime.BestEffortRetry.Timeout / 2, runtime.Time).ConfigureAwait(false);
            }
        }
        catch (TimeoutException) when (late is { IsCompleted: false })
        {
            // The call may be lost with its server, or merely slow.
            _ = late.Observed();
        }
        catch (Exception error)
        {
            runtime.Log.ReleaseThrew(error, hold.Key);
        }

        var wasHeld = ReadReply(runtime, hold, reply);
        if (!IsFinal(reply))
        {
            wasHeld |= await RetryAsync(runtime, hold, late, begun).ConfigureAwait(false);
        }

        // Only the first attempt can tell another handle's release from this one's own.
        return wasHeld && !(hold.IsSaved && reply.IsRepeated);
    }

    /// <summary>Releases a lease for a caller that needs an accurate result. It first checks the store, where another
    /// process may have revoked the lease.</summary>
    public static async ValueTask<bool> VerifyAndSendAsync(ClientRuntime runtime, LeaseHold hold)
    {
        if (runtime.Service is IStoreBackedLockService service)
        {
            await service.RefreshAsync(hold.Key).ConfigureAwait(false);
        }

        return await SendAsync(runtime, hold).ConfigureAwait(false);
    }

    /// <summary>Returns whether the lock was still held, and logs a release that has not freed it.</summary>
    private static bool ReadReply(ClientRuntime runtime, in LeaseHold hold, in ReleaseReply reply)
    {
        if (reply.StaysHeldFor > TimeSpan.Zero)
        {
            runtime.Log.ReleaseStaysHeld(hold.Key, reply.StaysHeldFor);
        }

        return reply.Outcome == ReleaseOutcome.Released;
    }

    public static bool IsFinal(in ReleaseReply reply) =>
        reply is { Outcome: not ReleaseOutcome.Unavailable, AwaitsStore: false };

    private static async ValueTask<bool> RetryAsync(
        ClientRuntime runtime, LeaseHold hold, Task<ReleaseReply>? late, TimeSpan begun)
    {
        var wasHeld = false;
        var attempts = new HedgedRelease(runtime, hold, late, begun);
        var answered = await runtime.BestEffortRetry.GoOnAsync(
            async () =>
            {
                var reply = await attempts.NextReplyAsync().ConfigureAwait(false);
                wasHeld |= ReadReply(runtime, hold, reply);
                return IsFinal(reply);
            },
            error => runtime.Log.ReleaseThrew(error, hold.Key),
            begun).ConfigureAwait(false);
        if (!answered)
        {
            runtime.Log.ReleaseGivenUp(hold.Key, hold.Grant.Ttl);
            runtime.UnansweredReleases.Add(hold, begun + hold.Grant.Ttl);
        }

        return wasHeld;
    }
}
