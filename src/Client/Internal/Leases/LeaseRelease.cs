using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>Releases a lease to the service, retrying until it gets a reply or times out.</summary>
internal static class LeaseRelease
{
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

        bool wasHeld;
        if (!IsFinal(hold, reply) && !runtime.Shutdown.TryAbandonRelease(hold.Grant))
        {
            wasHeld = await new ReleaseRetries(runtime, hold, begun)
                .RunAsync(late ?? Task.FromResult(reply), needsResult).ConfigureAwait(false);
        }
        else
        {
            if (needsResult && reply.EarlierAttempt is not null)
            {
                reply = await reply.SettleAsync(TimeLeft(runtime, begun), runtime.Time).ConfigureAwait(false);
            }

            wasHeld = ReadReply(runtime, hold, reply);
            if (reply.AwaitsStoreAtServer)
            {
                new ReleaseRetries(runtime, hold, begun).RepeatUntilStored();
            }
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
    public static bool ReadReply(ClientRuntime runtime, in LeaseHold hold, in ReleaseReply reply)
    {
        if (reply.StaysHeldFor > TimeSpan.Zero)
        {
            runtime.Log.ReleaseStaysHeld(hold.Key, reply.StaysHeldFor);
        }

        return reply.Outcome == ReleaseOutcome.Released;
    }

    /// <summary>Whether a caller need not wait for a further attempt. The release of a saved lock must have reached
    /// the store, where another activation would otherwise find the lease for a resume.</summary>
    public static bool IsFinal(in LeaseHold hold, in ReleaseReply reply) =>
        reply.Outcome != ReleaseOutcome.Unavailable && !(hold.IsSaved ? reply.IsUnstored : reply.AwaitsStore);

    /// <summary>What is left of the cleanup timeout.</summary>
    public static TimeSpan TimeLeft(ClientRuntime runtime, TimeSpan begun) =>
        new(Math.Max(0, (begun + runtime.BestEffortRetry.Timeout - runtime.Time.Monotonic()).Ticks));
}
