namespace LockActors.Monitoring;

/// <summary>One batch of the stream of lock events.</summary>
/// <param name="Events">The events in time order. Events of one process are in the order in which they
/// happened.</param>
/// <param name="Position">The stream position after these events.</param>
/// <param name="Missed">How many requested events were already discarded. This is a lower bound, because a process
/// without any reader does not count them.</param>
/// <param name="Unreachable">The members of the service that did not respond.</param>
public sealed record LockEventBatch(
    IReadOnlyList<LockEvent> Events, LockEventPosition Position, long Missed, IReadOnlyList<string> Unreachable);
