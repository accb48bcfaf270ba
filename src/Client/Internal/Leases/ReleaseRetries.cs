using System.Collections.Concurrent;

namespace LockActors.Client;

/// <summary>Repeats a release whose first attempt has no final reply, or has not reached the store.</summary>
/// <param name="begun">When the first attempt was sent.</param>
internal sealed class ReleaseRetries(ClientRuntime runtime, LeaseHold hold, TimeSpan begun)
{
    /// <summary>An open attempt is repeated after this part (1/10) of the cleanup timeout.</summary>
    private const int HedgePart = 10;

    /// <summary>The backoff grows to this part (1/15) of the TTL, but to at least a second.</summary>
    private const int LongestPausePart = 15;

    private readonly TaskCompletionSource _released = new();

    /// <summary>Each attempt, until it has ended at every activation that it has reached.</summary>
    private readonly ConcurrentQueue<Task> _attempts = new();

    private volatile bool _isLeaseUnknown;
    private volatile bool _isGivenUp;
    private bool _repeatsUntilStored;

    private TimeSpan Timeout => runtime.BestEffortRetry.Timeout;

    private TimeSpan LongestPause => TimeSpan.FromSeconds(Math.Max(1, hold.Grant.Ttl.TotalSeconds / LongestPausePart));

    /// <param name="first">The first attempt, which may have thrown or still be open.</param>
    /// <param name="needsResult">Whether to wait for the other attempts if one finds no lease.</param>
    /// <returns>Whether any attempt has released the lock.</returns>
    public async Task<bool> RunAsync(Task<ReleaseReply> first, bool needsResult)
    {
        var retries = new RetryLoop(runtime.Time, SendAsync, OnError)
        {
            HedgeAfter = Timeout / HedgePart,
            LongestPause = LongestPause,
        };
        retries.Adopt(TrackAsync(first));
        _isGivenUp = !await retries.RunAsync(begun + Timeout).ConfigureAwait(false);
        if (_isGivenUp)
        {
            runtime.Log.ReleaseGivenUp(hold.Key, hold.Grant.Ttl);
            runtime.UnansweredReleases.Add(hold.Key, retries, begun + hold.Grant.Ttl);
        }
        else if (needsResult && _isLeaseUnknown)
        {
            // Another attempt may have released the lease at another activation.
            await ((Task)Task.WhenAny(_released.Task, Task.WhenAll(_attempts).Observed()))
                .WaitAsync(LeaseRelease.TimeLeft(runtime, begun), runtime.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _released.Task.IsCompleted;
    }

    /// <summary>Repeats in the background a release that a server has answered without the store. That server retries
    /// the removal, but if it stops first, its successor keeps the lock until the lease expires.</summary>
    public void RepeatUntilStored()
    {
        if (Interlocked.Exchange(ref _repeatsUntilStored, true))
        {
            return;
        }

        // The caller has its result, and the server reports the failure of its store.
        var retries = new RetryLoop(runtime.Time, IsStoredAsync, onError: static _ => { })
        {
            HedgeAfter = LongestPause,
            FirstPause = LongestPause,
            LongestPause = LongestPause,
        };
        retries.Adopt(Task.FromResult(false));
        runtime.UnansweredReleases.Add(hold.Key, retries, begun + hold.Grant.Ttl);
    }

    private async Task<bool> IsStoredAsync() => runtime.Shutdown.IsShutDown
        || await hold.ReleaseAsync(runtime.Service).ConfigureAwait(false)
            is { Outcome: not ReleaseOutcome.Unavailable, IsUnstored: false };

    private Task<bool> SendAsync() => TrackAsync(hold.ReleaseAsync(runtime.Service).AsTask());

    /// <returns>Whether the attempt has a final reply.</returns>
    private Task<bool> TrackAsync(Task<ReleaseReply> attempt)
    {
        var isFinal = IsFinalAsync(attempt);
        if (!_isGivenUp)
        {
            _attempts.Enqueue(SettleAsync(isFinal, attempt).Observed());
        }

        return isFinal;
    }

    private async Task<bool> IsFinalAsync(Task<ReleaseReply> attempt)
    {
        var reply = await attempt.ConfigureAwait(false);
        Read(reply);
        var isFinal = LeaseRelease.IsFinal(hold, reply);
        if (isFinal && reply.AwaitsStoreAtServer)
        {
            RepeatUntilStored();
        }

        return isFinal || runtime.Shutdown.TryAbandonRelease(hold.Grant);
    }

    /// <summary>Waits for the silent silo from which an attempt was rerouted.</summary>
    private async Task SettleAsync(Task isRead, Task<ReleaseReply> attempt)
    {
        await isRead.ConfigureAwait(false);
        if (await attempt.ConfigureAwait(false) is { EarlierAttempt: { } earlier })
        {
            Read(await earlier.ConfigureAwait(false));
        }
    }

    private void Read(in ReleaseReply reply)
    {
        if (LeaseRelease.ReadReply(runtime, hold, reply))
        {
            _released.TrySetResult();
        }
        else if (reply.IsLeaseUnknown)
        {
            _isLeaseUnknown = true;
        }
    }

    /// <summary>One warning stands for all attempts in the background.</summary>
    private void OnError(Exception error)
    {
        if (!_isGivenUp)
        {
            runtime.Log.ReleaseThrew(error, hold.Key);
        }
    }
}
