namespace LockActors.Client;

/// <summary>A caller that waits in a local queue while another caller in this process holds or requests the same
/// key.</summary>
internal sealed class LocalWaiter
{
    private readonly TaskCompletionSource<ILockHandle?> _result =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LocalWaiter(AcquireOptions options, long arrival)
    {
        Options = options;
        Arrival = arrival;
        Node = new LinkedListNode<LocalWaiter>(this);
    }

    public AcquireOptions Options { get; }

    /// <summary>The waiter's number in its queue, which rises with each arrival.</summary>
    public long Arrival { get; }

    /// <summary>Whether the caller takes no hand-off, and frees its slot as soon as it has the lock, so that any
    /// number can hold it together.</summary>
    public bool IsFollower { get; init; }

    /// <summary>Whether the caller has a queue with hand-offs, to which later callers should return.</summary>
    public bool IsGuest { get; init; }

    /// <summary>Whether no slot was free when the caller arrived.</summary>
    public bool HasWaited { get; set; }

    /// <summary>Whether later callers of other queues must follow it.</summary>
    public bool WasDelayed => HasWaited && !IsGuest;

    /// <summary>Whether another caller had a slot when this one got its own.</summary>
    public bool IsExtra { get; private set; }

    /// <summary>The waiter's node in the queue; unlinked once it is dequeued or gives up.</summary>
    public LinkedListNode<LocalWaiter> Node { get; }

    /// <summary>Completes with a handle on a hand-off, or with null when this waiter must ask the service
    /// itself.</summary>
    public Task<ILockHandle?> Task => _result.Task;

    public void Grant(ILockHandle handle) => _result.SetResult(handle);

    public void Abort() => _result.SetException(new ObjectDisposedException(nameof(LockClient)));

    public void Admit(bool isExtra)
    {
        IsExtra = isExtra;
        _result.SetResult(null);
    }
}
