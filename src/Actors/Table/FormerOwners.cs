namespace LockActors.Actors;

/// <summary>The actors that have handed their keys over, and restore their leases after a data loss until the next
/// owners have claimed them. They serve no calls. Thread-safe.</summary>
internal sealed class FormerOwners
{
    private readonly Lock _gate = new();
    private readonly HashSet<LockActor> _actors = [];

    public bool IsEmpty => Count == 0;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _actors.Count;
            }
        }
    }

    /// <summary>Lists the actors that are there when the enumeration begins.</summary>
    public IEnumerable<LockActor> All()
    {
        LockActor[] actors;
        lock (_gate)
        {
            actors = [.. _actors];
        }

        foreach (var actor in actors)
        {
            yield return actor;
        }
    }

    /// <summary>Adds an actor before it leaves, so that no data loss misses it.</summary>
    public void Add(LockActor actor)
    {
        lock (_gate)
        {
            actor.KeepsRestoring = true;
            _actors.Add(actor);
        }
    }

    public void Remove(LockActor actor)
    {
        lock (_gate)
        {
            actor.KeepsRestoring = false;
            _actors.Remove(actor);
        }
    }
}
