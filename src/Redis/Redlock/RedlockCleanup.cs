using System.Collections.Concurrent;
using LockActors.Engine;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Redlock;

/// <summary>Removes the votes of a failed round from the given masters. A master that does not answer is retried in the
/// background until its vote expires.</summary>
/// <remarks>A cleanup names the write that it undoes, because it can arrive after the lease has been written
/// again.</remarks>
internal sealed class RedlockCleanup(RedisCommands commands, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LastRetry = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<LeaseId, CancellationTokenSource> _running = new();
    private readonly InFlightCounter _work = new();

    /// <summary>Stops the cleanup of a lease that is about to be written again.</summary>
    public void Stop(LeaseId lease)
    {
        if (_running.TryRemove(lease, out var running))
        {
            running.Cancel();
        }
    }

    /// <summary>Waits for the cleanups in flight, and cancels them after the timeout.</summary>
    public async Task DrainAsync(TimeSpan atMost)
    {
        await _work.IdleAsync(atMost, time).ConfigureAwait(false);
        foreach (var running in _running.Values)
        {
            running.Cancel();
        }
    }

    /// <summary>Makes one attempt on every master, and retries those without a reply in the background.</summary>
    /// <returns>How many masters may still have a vote.</returns>
    public async Task<int> RunAsync(
        IEnumerable<RedisMaster> masters, LockKey key, StoreEffect failed, TimeSpan timeout)
    {
        var left = await TryAsync([.. masters], key, failed, timeout).ConfigureAwait(false);
        if (left.Count == 0)
        {
            return 0;
        }

        var stop = new CancellationTokenSource();
        if (_running.TryAdd(failed.Lease, stop))
        {
            BackgroundWork.Watch(
                GoOnAsync(left, key, failed, timeout, time.Monotonic() + failed.Ttl, stop),
                error => log.CleanupFailed(error, key));
        }

        return left.Count;
    }

    private async Task GoOnAsync(
        List<RedisMaster> left,
        LockKey key,
        StoreEffect failed,
        TimeSpan timeout,
        TimeSpan until,
        CancellationTokenSource stop)
    {
        _work.Begin();
        try
        {
            for (var pause = FirstRetry; left.Count > 0 && time.Monotonic() + pause < until; pause *= 2)
            {
                pause = pause < LastRetry ? pause : LastRetry;
                await Task.Delay(pause, time, stop.Token).ConfigureAwait(false);
                left = await TryAsync(left, key, failed, timeout).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The lease is being written again, or the store is being disposed.
        }
        finally
        {
            _running.TryRemove(KeyValuePair.Create(failed.Lease, stop));
            _work.End();
        }
    }

    private async Task<List<RedisMaster>> TryAsync(
        IReadOnlyList<RedisMaster> masters, LockKey key, StoreEffect failed, TimeSpan timeout)
    {
        // Matched by token, because a later write of the same lease may arrive first, over another connection.
        var removal = commands.Remove(key, failed.Lease, TimeSpan.MaxValue, failed.LastToken.Value);
        var replies = await Task.WhenAll(masters.Select(master => master.RunAsync(removal, timeout).AsTask()))
            .ConfigureAwait(false);
        return [.. masters.Where((_, at) => replies[at].Answer == MasterResultCode.Unknown)];
    }
}
