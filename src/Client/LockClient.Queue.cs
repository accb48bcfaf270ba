using System.Runtime.CompilerServices;

namespace LockActors.Client;

public sealed partial class LockClient
{
    // A month; system timers take no more than 49 days.
    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(30);

    private const int TurnsAtOnce = 64;

    // None at all would be another question.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    /// <summary>One request at a time asks the service on behalf of all that wait here for the key; the lease is passed
    /// on among them.</summary>
    private ValueTask<ILockHandle?> TakeTurnAsync(
        LockKey key, AcquireOptions options, TimeSpan waitUntil, AmbientLocks flow, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var place = _queues.Enter(key, options);
        return place is { Queue: { } queue, Waiter: null, Lease: null }
            ? AcquireFromServiceAsync(key, options, options.WaitOrMaxValue, waitUntil, queue, flow, cancellationToken)
            : TakeTurnAfterOthersAsync(key, options, place, waitUntil, flow, cancellationToken);
    }

    /// <summary>The same where this client holds the key, asks for it or has cached its lease.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ILockHandle?> TakeTurnAfterOthersAsync(
        LockKey key,
        AcquireOptions options,
        LocalQueueEntry place,
        TimeSpan waitUntil,
        AmbientLocks flow,
        CancellationToken cancellationToken)
    {
        var wait = options.WaitOrMaxValue;
        var (queue, waiter, lease) = place;
        if (queue is null)
        {
            // The service would recall what this client holds.
            return lease is { IsHeldAndKept: true }
                ? null
                : await AcquireFromServiceAsync(key, options, wait, waitUntil, null, flow, cancellationToken)
                    .ConfigureAwait(false);
        }

        if (lease?.TryTakeAgain(options) is { } again)
        {
            if (again.Token.Value % TurnsAtOnce == 0)
            {
                // A loop that never waits would keep its thread from all other work, renewals among it.
                await BackgroundWork.YieldAsync().ConfigureAwait(false);
            }

            return again;
        }

        if (waiter is not null)
        {
            var (handle, asks) = flow.MayDeadlock(key, options)
                ? await WaitBothWaysAsync(key, queue, waiter, waitUntil, flow, cancellationToken).ConfigureAwait(false)
                : await WaitHereAsync(queue, waiter, cancellationToken).ConfigureAwait(false);
            wait = waitUntil - _time.Monotonic();
            if (!asks)
            {
                return handle;
            }
        }

        if (cancellationToken.IsCancellationRequested || (wait <= TimeSpan.Zero && waiter is not null))
        {
            queue.PassOn();
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        return await AcquireFromServiceAsync(key, options, wait, waitUntil, queue, flow, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Waits in this client's own line. The answer is a handle, or null; and whether to ask the service
    /// now.</summary>
    private async ValueTask<(ILockHandle? Handle, bool Asks)> WaitHereAsync(
        LocalQueue queue, LocalWaiter waiter, CancellationToken cancellationToken)
    {
        try
        {
            var handle = await waiter.Task.WaitAsync(PatienceOf(waiter.Options), _time, cancellationToken)
                .ConfigureAwait(false);
            return (handle, handle is null);
        }
        catch (TimeoutException)
        {
            if (queue.TryLeave(waiter))
            {
                return (null, false);
            }

            // It came at the last moment.
            var handle = await waiter.Task.ConfigureAwait(false);
            return (handle, handle is null);
        }
        catch (OperationCanceledException)
        {
            if (!queue.TryLeave(waiter))
            {
                BackgroundWork.Watch(GiveOnAsync(queue, waiter), _log.BackgroundWorkFailed);
            }

            throw;
        }
    }

    /// <summary>Waits in this client's own line, and soon at the service as well: only the service sees all who wait,
    /// and so finds deadlocks. The answer is as that of <see cref="WaitHereAsync"/>.</summary>
    private async ValueTask<(ILockHandle? Handle, bool Asks)> WaitBothWaysAsync(
        LockKey key,
        LocalQueue queue,
        LocalWaiter waiter,
        TimeSpan waitUntil,
        AmbientLocks flow,
        CancellationToken cancellationToken)
    {
        await ((Task)waiter.Task).WaitAsync(DeadlockDetector.FirstLook, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (waiter.Task.IsCompleted || cancellationToken.IsCancellationRequested)
        {
            return await WaitHereAsync(queue, waiter, cancellationToken).ConfigureAwait(false);
        }

        using var ask = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var left = waitUntil - _time.Monotonic();
        var wait = left > ShortestWait ? left : ShortestWait;
        var asked = AcquireFromServiceAsync(key, waiter.Options, wait, waitUntil, null, flow, ask.Token).AsTask();
        if (await Task.WhenAny(waiter.Task, asked).ConfigureAwait(false) == asked)
        {
            if (!queue.TryLeave(waiter))
            {
                BackgroundWork.Watch(GiveOnAsync(queue, waiter), _log.BackgroundWorkFailed);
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
            // Its own request stands in the queue already.
            queue.PassOn();
        }

        return (await asked.ConfigureAwait(false), false);
    }

    /// <summary>A request that was cancelled may have been granted just before.</summary>
    private static async Task GiveBackAsync(Task<ILockHandle?> asked)
    {
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asked is { IsCompletedSuccessfully: true, Result: { } handle })
        {
            await LockHandle.GiveBackAsync(handle).ConfigureAwait(false);
        }
    }

    private static TimeSpan PatienceOf(AcquireOptions options) =>
        options.Wait < LongestTimer ? options.Wait : Timeout.InfiniteTimeSpan;

    /// <summary>The turn came too late for a waiter that was cancelled.</summary>
    private static async Task GiveOnAsync(LocalQueue queue, LocalWaiter waiter)
    {
        try
        {
            if (await waiter.Task.ConfigureAwait(false) is { } handle)
            {
                await handle.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                queue.PassOn();
            }
        }
        catch (ObjectDisposedException)
        {
            // Sent away: the turn never came.
        }
    }
}
