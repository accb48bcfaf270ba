namespace LockActors.Client;

/// <summary>The result of entering a local queue.</summary>
/// <param name="Queue">The queue; null if it is in use, and the caller does not want to wait.</param>
/// <param name="Waiter">Completes when the caller may go on; null if the caller has the queue to itself.</param>
/// <param name="Cached">The cacheable lease of the queue, which is idle if the caller has the queue to itself.</param>
internal readonly record struct LocalQueueEntry(
    LocalQueue? Queue, LocalWaiter? Waiter = null, LeaseReuse? Cached = null);
