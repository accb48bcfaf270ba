namespace LockActors.Monitoring;

/// <summary>The ids of the latest requests or summaries that were counted, so that a repeated one counts once.
/// Thread-safe.</summary>
internal sealed class RecentlyCountedIds<T>
{
    private const int Capacity = 4096;

    private readonly Lock _gate = new();
    private readonly HashSet<T> _known = [];
    private readonly Queue<T> _order = new();

    public bool Contains(T id)
    {
        lock (_gate)
        {
            return _known.Contains(id);
        }
    }

    /// <returns>False if the id has been counted already.</returns>
    public bool TryAdd(T id)
    {
        lock (_gate)
        {
            if (!_known.Add(id))
            {
                return false;
            }

            _order.Enqueue(id);
            if (_order.Count > Capacity)
            {
                _known.Remove(_order.Dequeue());
            }

            return true;
        }
    }
}
