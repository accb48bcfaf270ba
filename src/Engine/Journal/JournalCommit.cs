namespace LockActors.Engine;

/// <summary>The line that ends each write of a <see cref="HolderJournal"/>.</summary>
/// <param name="At">The writer's monotonic time before the write.</param>
/// <param name="Ttl">The TTL that the write gave the lease. A process that loads the journal subtracts the lease's
/// remaining time to learn how long ago that was, so no clocks are compared.</param>
/// <param name="Limit">The limit of the semaphore; 0 for a read lock, or if the writer did not know it.</param>
/// <param name="UnknownFor">How much longer there may be holders that the journal lacks.</param>
/// <param name="Lease">The id under which the lease was stored. Every process that takes a shared lease over changes
/// its id, so a journal with another id is out of date.</param>
/// <param name="Version">A number that rises with each write.</param>
internal readonly record struct JournalCommit(
    TimeSpan At, TimeSpan Ttl, int Limit, TimeSpan UnknownFor, LeaseId Lease, long Version)
{
    /// <summary>Whether the holders that it may lack are all plain readers, because they joined too fast to be recorded
    /// first (<see cref="ReaderRate"/>).</summary>
    public bool LacksOnlyReaders { get; init; }
}
