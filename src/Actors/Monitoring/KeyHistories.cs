using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>An LRU cache of the histories of keys that have no actor.</summary>
internal sealed class KeyHistories
{
    public const int Capacity = 1_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<LockKey, LinkedListNode<(LockKey Key, KeyHistory History)>> _byKey = [];
    private readonly LinkedList<(LockKey Key, KeyHistory History)> _byUse = [];

    public void Save(LockKey key, KeyHistory history)
    {
        lock (_gate)
        {
            Remove(key)?.Drop();
            var node = _byUse.Count < Capacity ? new(default) : DropOldest();
            node.Value = (key, history);
            _byUse.AddLast(node);
            _byKey[key] = node;
        }
    }

    /// <summary>Removes and returns the history of a key, or null if it is not cached.</summary>
    public KeyHistory? Take(LockKey key)
    {
        lock (_gate)
        {
            return Remove(key);
        }
    }

    public bool Contains(LockKey key)
    {
        lock (_gate)
        {
            return _byKey.ContainsKey(key);
        }
    }

    public LockActivity? Describe(LockKey key)
    {
        lock (_gate)
        {
            return _byKey.TryGetValue(key, out var node) ? node.Value.History.Describe(key) : null;
        }
    }

    /// <summary>Evicts the least recently used history.</summary>
    /// <returns>Its list node, for reuse.</returns>
    private LinkedListNode<(LockKey Key, KeyHistory History)> DropOldest()
    {
        var oldest = _byUse.First!;
        Remove(oldest.Value.Key)?.Drop();
        return oldest;
    }

    private KeyHistory? Remove(LockKey key)
    {
        if (!_byKey.Remove(key, out var node))
        {
            return null;
        }

        _byUse.Remove(node);
        return node.Value.History;
    }
}
