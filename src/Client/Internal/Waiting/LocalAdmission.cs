using System.Runtime.CompilerServices;
using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>Decides whether a caller asks the lock service at once, or first waits in its own process. A caller waits
/// locally to get a hand-off, to protect the service from thousands of requests, or to stay behind such a waiter.
/// </summary>
/// <remarks>A reader queues behind local writers. Sending their requests first would not be enough, because no
/// transport keeps the order of concurrent calls.</remarks>
internal sealed class LocalAdmission(ClientRuntime runtime, LockClientOptions clientOptions)
{
    /// <summary>The slots of a key's common queue if a waiter costs the service nothing but its position. It is the
    /// default length of the service's queue.</summary>
    private const int SlotsWithoutPolling = 1024;

    private const int YieldInterval = 64;

    // System timers accept at most 49 days.
    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(30);

    // A zero wait would turn the request into a try-acquire.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    private readonly LocalQueues _queues = new(runtime.Time);
    private readonly LeaseRequester _requester = new(runtime, clientOptions);

    /// <returns>Null if the lock was not acquired in time.</returns>
    public ValueTask<ILockHandle?> AcquireAsync(in AcquireArguments call)
    {
        var options = call.Options;
        var keepsSlot = KeepsSlotWhileHeld(options);

        // A re-entry must not wait for callers that are waiting for its own scope.
        if (!keepsSlot && (options.Wait == TimeSpan.Zero || !options.ReentrancyScope.IsNone))
        {
            return _requester.RequestAsync(call, options.WaitOrMaxValue);
        }

        call.CancellationToken.ThrowIfCancellationRequested();
        var isCommon = !keepsSlot || options.GrainNameAt(clientOptions) is not null;
        var queueKey = isCommon
            ? new LocalQueues.QueueKey(call.Key, default, default, IsCommon: true)
            : new(call.Key, options.Ttl, options.Holder, IsCommon: false);
        var entry = _queues.Enter(queueKey, SlotsFor(isCommon), options, isFollower: !keepsSlot);
        return entry switch
        {
            { Queue: { } queue, Waiter: { } waiter } => WaitAndAcquireAsync(call, queue, waiter),
            { Queue: { } queue } => AcquireAloneAsync(call, new(queue, IsFollower: !keepsSlot), entry.Cached),

            // Asking the service would only recall this client's own lease.
            { Cached.IsHeld: true } => default,
            _ => _requester.RequestAsync(call, TimeSpan.Zero),
        };
    }

    /// <summary>Fails all local waiters, and rejects new ones.</summary>
    public void Close() => _queues.Close();

    private static TimeSpan TimeoutOf(TimeSpan wait) => wait < LongestTimer ? wait : Timeout.InfiniteTimeSpan;

    /// <summary>Releases the lease of a request that is no longer needed, if it was granted.</summary>
    private static async Task GiveBackAsync(Task<ILockHandle?> asked)
    {
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asked is { IsCompletedSuccessfully: true, Result: { } handle })
        {
            await LockHandle.GiveBackAsync(handle).ConfigureAwait(false);
        }
    }

    /// <summary>Passes on the lease or the slot that a waiter received after it was cancelled.</summary>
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
                queue.FreeSlot();
            }
        }
        catch (ObjectDisposedException)
        {
            // The client was disposed, so the waiter received nothing.
        }
    }

    /// <summary>Whether a caller's lease could be handed off. Other leases cannot: the service counts re-entrant
    /// and shared holds, a holder that renews manually needs a full TTL, and a lock with MinHold must stay.</summary>
    private bool KeepsSlotWhileHeld(AcquireOptions options) =>
        options is { Mode: LockMode.Exclusive, ReentrancyScope.IsNone: true, Renewal: Renewal.Auto, MinHold.Ticks: 0 }
        && (options.KeepIdle > TimeSpan.Zero || (clientOptions.MaxLocalHandoffs > 0 && options.Wait != TimeSpan.Zero))
        && !_requester.AreBlocksRefused;

    /// <summary>Callers that hand off a lease need only one request. Without hand-offs, each makes its own.</summary>
    private int SlotsFor(bool isCommon) => clientOptions.MaxLocalHandoffs == 0 ? int.MaxValue
        : !isCommon ? 1
        : runtime.Service.Find<IDetectsCallingGrain>() is not null ? LocalQueue.PollingSlots
        : SlotsWithoutPolling;

    private bool HasTimedOut(in AcquireArguments call) => runtime.Time.Monotonic() >= call.WaitUntil;

    private TimeSpan WaitLeft(in AcquireArguments call) =>
        call.WaitUntil - runtime.Time.Monotonic() is var left && left > ShortestWait ? left : ShortestWait;

    /// <summary>Acquires for the only caller of a queue, from an idle lease if there is one.</summary>
    private ValueTask<ILockHandle?> AcquireAloneAsync(in AcquireArguments call, Admission slot, LeaseReuse? idle)
    {
        if (idle?.TryTakeIdle(call.Options) is not { } handle)
        {
            return _requester.RequestAsync(call, call.Options.WaitOrMaxValue, slot);
        }

        // A loop that never waits would starve other work on its thread, including renewals.
        return handle.Token.Value % YieldInterval == 0 ? YieldAsync(handle) : new(handle);

        static async ValueTask<ILockHandle?> YieldAsync(ILockHandle handle)
        {
            await BackgroundWork.YieldAsync().ConfigureAwait(false);
            return handle;
        }
    }

    /// <summary>Acquires for a caller whose queue is in use. It gets a hand-off, or a slot with which it asks the
    /// service. If the service has no room for an extra request, the caller waits locally again.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ILockHandle?> WaitAndAcquireAsync(
        AcquireArguments call, LocalQueue queue, LocalWaiter waiter)
    {
        LocalWaitTimer? timer = null;
        try
        {
            for (var wait = call.Options.WaitOrMaxValue; ; wait = WaitLeft(call))
            {
                timer = waiter.HasWaited ? new(runtime, queue, call, call.Options.HolderAt(clientOptions)) : null;
                var mayDeadlock = call.MayDeadlock && !await EndsSoonAsync(call, waiter).ConfigureAwait(false);
                if (mayDeadlock)
                {
                    timer?.Stop(LockEventKind.Queued);
                }

                var (handle, hasSlot) = mayDeadlock
                    ? await WaitInBothQueuesAsync(call, queue, waiter).ConfigureAwait(false)
                    : await WaitLocallyAsync(queue, waiter, wait, call.CancellationToken).ConfigureAwait(false);
                var isOver = call.CancellationToken.IsCancellationRequested || (waiter.HasWaited && HasTimedOut(call));
                if (hasSlot && isOver)
                {
                    hasSlot = false;
                    queue.FreeSlot();
                    call.CancellationToken.ThrowIfCancellationRequested();
                }

                if (!hasSlot)
                {
                    // The callers ahead may only have been slow, and not in conflict with this one.
                    var tries = handle is null && !queue.HasHadWriters && !call.MayDeadlock;
                    handle = tries ? await _requester.RequestAsync(call, TimeSpan.Zero).ConfigureAwait(false) : handle;
                    timer?.Stop(
                        handle is null ? LockEventKind.TimedOut : tries ? LockEventKind.Queued : LockEventKind.Granted);
                    if (handle is null && timer is not null)
                    {
                        // A caller that has timed out may look at the lock next.
                        await timer.Hidden.WaitAsync(BestEffortRetry.Courtesy, runtime.Time, CancellationToken.None)
                            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    }

                    return handle;
                }

                try
                {
                    var admission = new Admission(queue, waiter.IsExtra, waiter.IsFollower)
                    {
                        Waited = timer?.Stop(LockEventKind.Queued) ?? TimeSpan.Zero,
                    };
                    var left = waiter.HasWaited ? WaitLeft(call) : wait;
                    return await _requester.RequestAsync(call, left, admission).ConfigureAwait(false);
                }
                catch (LockRejectedException full) when (waiter.IsExtra && full.Violation.MayPass)
                {
                    waiter = queue.Requeue(waiter);
                }
            }
        }
        finally
        {
            queue.OnAcquireEnded(waiter);
            timer?.Stop(LockEventKind.Cancelled);
        }
    }

    /// <summary>Waits in the local queue for a hand-off or a slot. After a timeout, the caller has neither.</summary>
    private async ValueTask<(ILockHandle? Handle, bool HasSlot)> WaitLocallyAsync(
        LocalQueue queue, LocalWaiter waiter, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            var handle = await waiter.Task.WaitAsync(TimeoutOf(wait), runtime.Time, cancellationToken)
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
            Leave(queue, waiter);
            throw;
        }
    }

    /// <summary>Whether a local wait ends before the first check for a deadlock is due.</summary>
    private async ValueTask<bool> EndsSoonAsync(AcquireArguments call, LocalWaiter waiter)
    {
        await ((Task)waiter.Task).WaitAsync(DeadlockDetector.FirstCheck, runtime.Time, call.CancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return waiter.Task.IsCompleted || call.CancellationToken.IsCancellationRequested;
    }

    /// <summary>Waits in the local queue, and at the same time at the service, which must see every waiter to
    /// detect deadlocks. The result is as for <see cref="WaitLocallyAsync"/>.</summary>
    private async ValueTask<(ILockHandle? Handle, bool HasSlot)> WaitInBothQueuesAsync(
        AcquireArguments call, LocalQueue queue, LocalWaiter waiter)
    {
        using var ask = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken);
        var asked = _requester.RequestAsync(call with { CancellationToken = ask.Token }, WaitLeft(call)).AsTask();
        var first = await Task.WhenAny(waiter.Task, asked).ConfigureAwait(false);
        if (waiter is { IsFollower: true, Task.IsCompleted: false } && queue.HasHadWriters && !HasTimedOut(call)
            && asked is { IsCompletedSuccessfully: true, Result: not null })
        {
            // The grant came ahead of local writers.
            await GiveBackAsync(asked).ConfigureAwait(false);
            return await EndsSoonAsync(call, waiter).ConfigureAwait(false)
                ? await WaitLocallyAsync(queue, waiter, WaitLeft(call), call.CancellationToken).ConfigureAwait(false)
                : await WaitInBothQueuesAsync(call, queue, waiter).ConfigureAwait(false);
        }

        if (first == asked)
        {
            Leave(queue, waiter);
        }
        else if (await waiter.Task.ConfigureAwait(false) is { } handle)
        {
            await ask.CancelAsync().ConfigureAwait(false);
            BackgroundWork.Watch(GiveBackAsync(asked), runtime.Log.BackgroundWorkFailed);
            return (handle, false);
        }
        else
        {
            // This waiter already has its own request queued at the service.
            queue.FreeSlot();
        }

        return (await asked.ConfigureAwait(false), false);
    }

    private void Leave(LocalQueue queue, LocalWaiter waiter)
    {
        if (!queue.TryLeave(waiter))
        {
            BackgroundWork.Watch(PassToNextAsync(queue, waiter), runtime.Log.BackgroundWorkFailed);
        }
    }
}
