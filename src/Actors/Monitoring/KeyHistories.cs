using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>The histories of keys that have no actor now, the least recently used dropped first.</summary>
internal sealed class KeyHistories
{
    public const int Capacity = 1_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<LockKey, LinkedListNode<(LockKey Key, KeyHistory History)>> _byKey = [];
    private readonly LinkedList<(LockKey Key, KeyHistory History)> _byUse = [];

    public void PutAside(LockKey key, KeyHistory history)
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

    /// <summary>Takes a history back, if it is still there.</summary>
    public KeyHistory? Take(LockKey key)
    {
        lock (_gate)
        {
            return Remove(key);
        }
    }

    public LockActivity? Describe(LockKey key)
    {
        lock (_gate)
        {
            return _byKey.TryGetValue(key, out var node) ? node.Value.History.Describe(key) : null;
        }
    }

    /// <returns>Its node, for the next history.</returns>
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
