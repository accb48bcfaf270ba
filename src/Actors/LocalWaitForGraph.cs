using LockActors.Deadlocks;

namespace LockActors.Actors;

/// <summary>The wait-for graph of the locks in this process, for deadlock detection.</summary>
internal sealed class LocalWaitForGraph(ActorTable table) : IWaitGraph
{
    public Task NoteAsync(
        HeldLock held, AwaitedLock awaited, TimeSpan memory, CancellationToken cancellationToken)
    {
        table.Find(held.Key)?.NoteAwaited(held.Lease, awaited, memory);
        return Task.CompletedTask;
    }

    public ValueTask<IReadOnlyList<Blocker>> BlockersOfAsync(
        AwaitedLock awaited, RequestId request, CancellationToken cancellationToken) =>
        new(table.Find(awaited.Key)?.BlockersOf(request, awaited.Request) ?? []);
}
