using System.Runtime.CompilerServices;

namespace LockActors.Client;

public sealed partial class LockClient
{
    // System timers accept at most 49 days.
    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(30);

    private const int YieldInterval = 64;

    // A zero wait would turn the request into a try-acquire.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    /// <summary>Acquires through the local queue: one caller at a time asks the service, and the lease is handed off
    /// among the local waiters.</summary>
    private ValueTask<ILockHandle?> AcquireViaQueueAsync(
        LockKey key, AcquireOptions options, TimeSpan waitUntil, AmbientLocks flow, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var entry = _queues.Enter(key, options);
        return entry is { Queue: { } queue, Waiter: null, Lease: null }
            ? AcquireFromServiceAsync(key, options, options.WaitOrMaxValue, waitUntil, queue, flow, cancellationToken)
            : AcquireContendedAsync(key, options, entry, waitUntil, flow, cancellationToken);
    }

    /// <summary>The slow path, for when this client already holds the key, is requesting it, or has cached its
    /// lease.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ILockHandle?> AcquireContendedAsync(
        LockKey key,
        AcquireOptions options,
        LocalQueueEntry entry,
        TimeSpan waitUntil,
        AmbientLocks flow,
        CancellationToken cancellationToken)
    {
        var wait = options.WaitOrMaxValue;
        var (queue, waiter, lease) = entry;
        if (queue is null)
        {
            // Asking the service would only recall this client's own lease.
            return lease is { IsHeldAndCacheable: true }
                ? null
                : await AcquireFromServiceAsync(key, options, wait, waitUntil, null, flow, cancellationToken)
                    .ConfigureAwait(false);
        }

        if (lease?.TryReuseIdle(options) is { } again)
        {
            if (again.Token.Value % YieldInterval == 0)
            {
                // Yield periodically: a loop that never waits would starve other work on its thread, including
                // renewals.
                await BackgroundWork.YieldAsync().ConfigureAwait(false);
            }

            return again;
        }

        if (waiter is not null)
        {
            var (handle, asks) = flow.MayDeadlock(key, options)
                ? await WaitInBothQueuesAsync(key, queue, waiter, waitUntil, flow, cancellationToken)
                    .ConfigureAwait(false)
                : await WaitLocallyAsync(queue, waiter, cancellationToken).ConfigureAwait(false);
            wait = waitUntil - _time.Monotonic();
            if (!asks)
            {
                return handle;
            }
        }

        if (cancellationToken.IsCancellationRequested || (wait <= TimeSpan.Zero && waiter is not null))
        {
            queue.ActivateNext();
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        return await AcquireFromServiceAsync(key, options, wait, waitUntil, queue, flow, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Waits in the local queue. Returns the handle, if any, and whether the caller must now ask the
    /// service.</summary>
    private async ValueTask<(ILockHandle? Handle, bool Asks)> WaitLocallyAsync(
        LocalQueue queue, LocalWaiter waiter, CancellationToken cancellationToken)
    {
        try
        {
            var handle = await waiter.Task.WaitAsync(TimeoutOf(waiter.Options), _time, cancellationToken)
                .ConfigureAwait(false);
            return (handle, handle is null);
        }
        catch (TimeoutException)
        {
            if (queue.TryLeave(waiter))
            {
                return (null, false);
            }

            // The waiter was dequeued just as it timed out.
            var handle = await waiter.Task.ConfigureAwait(false);
            return (handle, handle is null);
        }
        catch (OperationCanceledException)
        {
            if (!queue.TryLeave(waiter))
            {
                BackgroundWork.Watch(PassToNextAsync(queue, waiter), _log.BackgroundWorkFailed);
            }

            throw;
        }
    }

    /// <summary>Waits in the local queue, and after a short time also at the service, which must see every waiter to
    /// detect deadlocks. The result is as for <see cref="WaitLocallyAsync"/>.</summary>
    private async ValueTask<(ILockHandle? Handle, bool Asks)> WaitInBothQueuesAsync(
        LockKey key,
        LocalQueue queue,
        LocalWaiter waiter,
        TimeSpan waitUntil,
        AmbientLocks flow,
        CancellationToken cancellationToken)
    {
        await ((Task)waiter.Task).WaitAsync(DeadlockDetector.FirstCheck, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (waiter.Task.IsCompleted || cancellationToken.IsCancellationRequested)
        {
            return await WaitLocallyAsync(queue, waiter, cancellationToken).ConfigureAwait(false);
        }

        using var ask = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var left = waitUntil - _time.Monotonic();
        var wait = left > ShortestWait ? left : ShortestWait;
        var asked = AcquireFromServiceAsync(key, waiter.Options, wait, waitUntil, null, flow, ask.Token).AsTask();
        if (await Task.WhenAny(waiter.Task, asked).ConfigureAwait(false) == asked)
        {
            if (!queue.TryLeave(waiter))
            {
                BackgroundWork.Watch(PassToNextAsync(queue, waiter), _log.BackgroundWorkFailed);
            }
        }
        else if (await waiter.Task.ConfigureAwait(false) is { } handle)
        {
            await ask.CancelAsync().ConfigureAwait(false);
            BackgroundWork.Watch(GiveBackAsync(asked), _log.BackgroundWorkFailed);
            return (handle, false);
        }
        else
        {
            // This waiter already has its own request queued at the service.
            queue.ActivateNext();
        }

        return (await asked.ConfigureAwait(false), false);
    }

    /// <summary>Releases the lease of a request that was granted just before it was cancelled.</summary>
    private static async Task GiveBackAsync(Task<ILockHandle?> asked)
    {
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asked is { IsCompletedSuccessfully: true, Result: { } handle })
        {
            await LockHandle.GiveBackAsync(handle).ConfigureAwait(false);
        }
    }

    private static TimeSpan TimeoutOf(AcquireOptions options) =>
        options.Wait < LongestTimer ? options.Wait : Timeout.InfiniteTimeSpan;

    /// <summary>Passes on the lease or the active role that a waiter received after it was cancelled.</summary>
    private static async Task PassToNextAsync(LocalQueue queue, LocalWaiter waiter)
    {
        try
        {
            if (await waiter.Task.ConfigureAwait(false) is { } handle)
            {
                await handle.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                queue.ActivateNext();
            }
        }
        catch (ObjectDisposedException)
        {
            // The client was disposed, so the waiter received nothing.
        }
    }
}
