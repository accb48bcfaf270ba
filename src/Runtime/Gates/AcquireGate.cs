namespace LockActors;

/// <summary>The queue of the acquire calls that a <see cref="CallLimit"/> does not admit yet. They wait here in
/// order, where they cost nothing. Renewals, confirmations and releases never pass this gate, so no queue behind it
/// delays them for long.</summary>
/// <param name="stallTimeout">How long a call counts against the limit at most, unless the process is behind.
/// </param>
/// <param name="isBehind">Whether the process is behind with its work. Default: its thread pool has a backlog.</param>
internal sealed class AcquireGate(TimeProvider time, TimeSpan stallTimeout, Func<bool>? isBehind = null)
    : IThreadPoolWorkItem, IDisposable
{
    /// <summary>How many waiters are turned away before other work gets a thread. Each of their callers throws an
    /// exception, so thousands at once would hold up renewals for seconds.</summary>
    private const int RefusalsAtOnce = 32;

    /// <summary>The number of acquires in flight that a gate always admits. It is high enough to keep the processors
    /// busy, and low enough that they are served within milliseconds.</summary>
    public static readonly int Capacity = Math.Clamp(64 * Environment.ProcessorCount, 128, 1024);

    /// <summary>The stall timeout for calls to a lock service, whose own gate protects its store.</summary>
    public static readonly TimeSpan TransportStallTimeout = TimeSpan.FromMilliseconds(200);

    /// <summary>The stall timeout for calls to a lease store.</summary>
    public static readonly TimeSpan StoreStallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The reply to an acquire that was not admitted in time.</summary>
    public static readonly AcquireReply Overloaded =
        new(LockOutcome.Unavailable, Cause: ReleasedMessages.AcquireOverload) { IsOverloaded = true };

    /// <summary>In the process of its lock client, a try-acquire waits as long as its call may take.</summary>
    private static readonly TimeSpan PatienceOfATry = TimeSpan.FromSeconds(10);

    /// <summary>Within that call, it may have to pass the gates of a server and of a silo.</summary>
    private static readonly TimeSpan PatienceOfASentTry = TimeSpan.FromSeconds(4);

    /// <summary>A short wait is meant for a holder. It must not fail a free lock in a brief burst.</summary>
    private static readonly TimeSpan LeastPatience = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly CallLimit _limit =
        new(time, Capacity, stallTimeout, isBehind ?? ThreadPoolBacklog.CreateBacklogCheck(time));
    private readonly LinkedList<Waiter> _waiting = new();
    private readonly Queue<Waiter> _refused = new();
    private DeadlineTimer<Waiter>? _timer;
    private GateTicker? _ticker;
    private bool _isDisposed;

    /// <summary>How long a request may wait at a gate: until its wait or its long poll ends.</summary>
    public static TimeSpan PatienceOf(LockRequest request, TimeSpan waitedFor)
    {
        if (request.Wait <= TimeSpan.Zero)
        {
            return request.IsInProcess ? PatienceOfATry : PatienceOfASentTry;
        }

        var left = (request.Wait < LockRequest.WithoutEnd ? request.Wait : LockRequest.WithoutEnd) - waitedFor;
        left = request.Hold < left ? request.Hold.Value : left;
        return left > LeastPatience ? left : LeastPatience;
    }

    /// <returns>Null if the gate is full.</returns>
    public Slot? TryEnter()
    {
        lock (_lock)
        {
            return TryEnter_NeedsLock();
        }
    }

    /// <returns>Null if no slot became free in time.</returns>
    public ValueTask<Slot?> EnterAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        Waiter waiter;
        lock (_lock)
        {
            if (TryEnter_NeedsLock() is { } slot)
            {
                return new(slot);
            }

            waiter = new();
            waiter.Node = _waiting.AddLast(waiter);
            _timer ??= new(time, (due, _) => RefuseIfWaiting(due), static _ => { });
            _timer.Set(waiter, time.Monotonic() + patience);
            (_ticker ??= new(time, _lock, OnTick_NeedsLock)).Schedule();
        }

        return cancellationToken.CanBeCanceled ? WaitAsync(waiter, cancellationToken) : new(waiter.Task);
    }

    /// <summary>Turns all waiters away. Later calls pass, and find their service closed.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _ticker?.Dispose();
            while (_waiting.First?.Value is { } first)
            {
                Refuse_NeedsLock(first);
            }
        }

        _timer?.Dispose();
    }

    /// <summary>Turns some waiters away, and leaves the rest until the work that is queued now has run.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        lock (_lock)
        {
            for (var i = 0; i < RefusalsAtOnce && _refused.TryDequeue(out var waiter); i++)
            {
                waiter.SetResult(null);
            }

            if (_refused.Count > 0)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }
    }

    private async ValueTask<Slot?> WaitAsync(Waiter waiter, CancellationToken cancellationToken)
    {
        using var cancelled = cancellationToken.UnsafeRegister(_ => RefuseIfWaiting(waiter), null);
        var slot = await waiter.Task.ConfigureAwait(false);
        if (slot is null)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return slot;
    }

    private void RefuseIfWaiting(Waiter waiter)
    {
        lock (_lock)
        {
            if (waiter.Node?.List is not null)
            {
                Refuse_NeedsLock(waiter);
            }
        }
    }

    private void Exit(TimeSpan start, LimitedCallOutcome ending)
    {
        lock (_lock)
        {
            _limit.End(start, ending);
            Admit_NeedsLock();
        }
    }

    /// <summary>Time alone can make room, which belongs to the waiters first.</summary>
    private Slot? TryEnter_NeedsLock()
    {
        if (_isDisposed)
        {
            return default(Slot);
        }

        Admit_NeedsLock();
        return _waiting.Count == 0 && _limit.TryStart(out var start) ? new(this, start) : null;
    }

    private void Admit_NeedsLock()
    {
        while (_waiting.First?.Value is { } first && _limit.TryStart(out var start))
        {
            Remove_NeedsLock(first);
            first.SetResult(new(this, start));
        }
    }

    private void Refuse_NeedsLock(Waiter waiter)
    {
        Remove_NeedsLock(waiter);
        _refused.Enqueue(waiter);
        if (_refused.Count == 1)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void Remove_NeedsLock(Waiter waiter)
    {
        _waiting.Remove(waiter.Node!);
        _timer!.Remove(waiter);
    }

    private void OnTick_NeedsLock()
    {
        Admit_NeedsLock();
        if (_waiting.Count > 0)
        {
            _ticker!.Schedule();
        }
    }

    /// <summary>The admission of one call. End it exactly once.</summary>
    /// <param name="gate">Null if the gate was disposed.</param>
    public readonly struct Slot(AcquireGate? gate, TimeSpan start)
    {
        public void End(LimitedCallOutcome ending) => gate?.Exit(start, ending);
    }

    private sealed class Waiter()
        : TaskCompletionSource<Slot?>(TaskCreationOptions.RunContinuationsAsynchronously), IDeadlineOwner
    {
        public LinkedListNode<Waiter>? Node { get; set; }

        int IDeadlineOwner.DeadlinePlace { get; set; }
    }
}
