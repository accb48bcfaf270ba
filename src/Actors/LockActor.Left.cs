using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>The state that outlives an actor.</summary>
public sealed partial class LockActor
{
    /// <summary>The highest fencing token that the key has had.</summary>
    public FencingToken Fence
    {
        get
        {
            lock (_turn)
            {
                return _machine.Fence;
            }
        }
    }

    /// <summary>The token that later actors of this process must start above. With a durable store it ignores tokens
    /// that are ahead of the clock: the store keeps each key's counter, and a counter that another program has raised
    /// must not affect other keys.</summary>
    internal FencingToken Floor
    {
        get
        {
            lock (_turn)
            {
                return _table.Store.IsDurable ? _machine.FenceWithinTime : _machine.Fence;
            }
        }
    }

    /// <summary>Hands over the outcomes of recent requests, for the next actor of the key. Call it just before
    /// eviction.</summary>
    internal EndedRequests? TakeEnded()
    {
        lock (_turn)
        {
            var ended = _machine.Ended;
            _machine.Ended = null;
            return ended;
        }
    }
}
