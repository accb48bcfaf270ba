namespace LockActors.Deadlocks;

/// <summary>The distributed wait-for graph. Each lock stores only its own edges.</summary>
internal interface IWaitGraph
{
    /// <summary>Records at a lock that the holder of one of its leases waits for another lock. Does nothing if the
    /// lease has ended or the lock does not respond.</summary>
    /// <param name="memory">How long the lock remembers the wait.</param>
    Task NoteAsync(HeldLock held, AwaitedLock awaited, TimeSpan memory, CancellationToken cancellationToken);

    /// <summary>Returns the holders that block a request and are themselves waiting. Returns an empty list if the
    /// request is not waiting or the lock does not respond.</summary>
    /// <param name="request">The request id, if the request is the caller's own.</param>
    ValueTask<IReadOnlyList<Blocker>> BlockersOfAsync(
        AwaitedLock awaited, RequestId request, CancellationToken cancellationToken);
}
