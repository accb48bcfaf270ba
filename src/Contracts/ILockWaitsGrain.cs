using Orleans.Concurrency;

namespace LockActors.Contracts;

/// <summary>The deadlock detection interface of a lock grain (<see cref="ILockGrain"/>). If a silo does not implement
/// it, deadlocks that involve its locks are not detected.</summary>
[Alias("LockActors.ILockWaitsGrain")]
[DefaultLockGrain]
public interface ILockWaitsGrain : IGrainWithStringKey
{
    /// <summary>Records that the holder of a lease is waiting for another lock.</summary>
    /// <param name="leaseId">The lease id.</param>
    /// <param name="awaited">The holder's waiting request.</param>
    /// <param name="memory">How long to remember the wait; at most 30 s.</param>
    [OneWay]
    [Alias("Note")]
    ValueTask NoteAsync(Guid leaseId, AwaitedView awaited, TimeSpan memory);

    /// <summary>Returns the holders that block a request and are themselves waiting; empty if the request is not
    /// waiting.</summary>
    /// <param name="requestId">The request id; all zero if only its display form is known.</param>
    /// <param name="request">The display form of the request id (<see cref="RequestId.ToString"/>).</param>
    [Alias("Blockers")]
    ValueTask<BlockerView[]> BlockersOfAsync(Guid requestId, string request);
}
