using LockActors.Deadlocks;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    /// <summary>Records that the holder of a lease is waiting for another lock.</summary>
    internal void NoteAwaited(LeaseId lease, AwaitedLock awaited, TimeSpan memory)
    {
        lock (_turn)
        {
            _machine.NoteAwaited(lease, awaited, memory, _table.Time.Monotonic());
        }
    }

    /// <summary>Finds the holders that block a request and are themselves waiting for other locks.</summary>
    /// <param name="request">The request id; none if only its name is known.</param>
    /// <param name="name">The result of <see cref="RequestId.ToString"/> for the request.</param>
    internal IReadOnlyList<Blocker> BlockersOf(RequestId request, string name)
    {
        lock (_turn)
        {
            return _machine.BlockersOf(request, name, _table.Time.Monotonic());
        }
    }
}
