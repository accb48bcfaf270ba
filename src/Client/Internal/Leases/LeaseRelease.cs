using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>Releases a lease to the service, retrying until it gets a reply or times out.</summary>
internal static class LeaseRelease
{
    /// <summary>An open attempt is repeated after this part (1/10) of the cleanup timeout.</summary>
    private const int HedgePart = 10;

    /// <summary>The backoff grows to this part (1/15) of the TTL, but to at least a second.</summary>
    private const int LongestPausePart = 15;

    /// <param name="needsResult">Whether to wait for an earlier attempt if a later one finds no lease.</param>
    /// <returns>Whether the lock was still held. An exception from the service counts as no reply.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<bool> SendAsync(ClientRuntime runtime, LeaseHold hold, bool needsResult = false)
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
                await ((Task)late).WaitAsync(runtime.BestEffortRetry.Timeout / 2, runtime.Time)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                (reply, late) = late.IsCompletedSuccessfully ? (await late.ConfigureAwait(false), null) : (reply, late);
            }
        }
        catch (Exception error)
        {
            runtime.Log.ReleaseThrew(error, hold.Key);
        }

        var wasHeld = ReadReply(runtime, hold, reply);
        if (!IsFinal(reply) && !runtime.Shutdown.TryAbandonRelease(hold.Grant))
        {
            wasHeld |= await RetryAsync(runtime, hold, late, begun, needsResult).ConfigureAwait(false);
        }

        if (needsResult && !wasHeld)
        {
            reply = late is { IsCompletedSuccessfully: true } ? await late.ConfigureAwait(false) : reply;
            reply = await reply.SettleAsync(TimeLeft(runtime, begun), runtime.Time).ConfigureAwait(false);
            wasHeld = ReadReply(runtime, hold, reply);
        }

        // Only the first attempt can tell another handle's release from this one's own.
        return wasHeld && !(hold.IsSaved && reply.IsRepeated);
    }

    /// <summary>Releases a lease for a caller that needs an accurate result. It first checks the store, where another
    /// process may have revoked the lease.</summary>
    public static async ValueTask<bool> VerifyAndSendAsync(ClientRuntime runtime, LeaseHold hold)
    {
        if (runtime.Service.Find<IStoreBackedLockService>() is { } service)
        {
            await service.RefreshAsync(hold.Key).ConfigureAwait(false);
        }

        return await SendAsync(runtime, hold, needsResult: true).ConfigureAwait(false);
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

    private static TimeSpan TimeLeft(ClientRuntime runtime, TimeSpan begun) =>
        new(Math.Max(0, (begun + runtime.BestEffortRetry.Timeout - runtime.Time.Monotonic()).Ticks));

    private static bool IsFinal(in ReleaseReply reply) =>
        reply is { Outcome: not ReleaseOutcome.Unavailable, AwaitsStore: false };

    /// <param name="late">The first attempt, if it has thrown or is still open.</param>
    private static async ValueTask<bool> RetryAsync(
        ClientRuntime runtime, LeaseHold hold, Task<ReleaseReply>? late, TimeSpan begun, bool needsResult)
    {
        var (wasHeld, isGivenUp, isLeaseUnknown) = (false, false, false);
        var timeout = runtime.BestEffortRetry.Timeout;
        var retries = new RetryLoop(runtime.Time, () => IsFinalAsync(hold.ReleaseAsync(runtime.Service)), OnError)
        {
            HedgeAfter = timeout / HedgePart,
            LongestPause = TimeSpan.FromSeconds(Math.Max(1, hold.Grant.Ttl.TotalSeconds / LongestPausePart)),
        };
        retries.Adopt(late is null ? Task.FromResult(false) : IsFinalAsync(new(late)));
        isGivenUp = !await retries.RunAsync(begun + timeout).ConfigureAwait(false);
        if (isGivenUp)
        {
            runtime.Log.ReleaseGivenUp(hold.Key, hold.Grant.Ttl);
            runtime.UnansweredReleases.Add(hold.Key, retries, begun + hold.Grant.Ttl);
        }
        else if (needsResult && isLeaseUnknown && !wasHeld && late is Task first)
        {
            // The first attempt may have released the lease at another activation.
            await first.WaitAsync(TimeLeft(runtime, begun), runtime.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return wasHeld;

        async Task<bool> IsFinalAsync(ValueTask<ReleaseReply> attempt)
        {
            var reply = await attempt.ConfigureAwait(false);
            if (ReadReply(runtime, hold, reply))
            {
                wasHeld = true;
            }
            else if (reply.IsLeaseUnknown)
            {
                isLeaseUnknown = true;
            }

            return IsFinal(reply) || runtime.Shutdown.TryAbandonRelease(hold.Grant);
        }

        // One warning stands for all attempts in the background.
        void OnError(Exception error)
        {
            if (!isGivenUp)
            {
                runtime.Log.ReleaseThrew(error, hold.Key);
            }
        }
    }
}
