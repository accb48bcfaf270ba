namespace LockActors.Client.Orleans;

/// <summary>The latest requests that were counted as failed. A caller that polls by itself may repeat its request
/// several times just before its timeout, and must be counted once. Thread-safe.</summary>
internal sealed class RecentlyFailedRequests
{
    private const int Capacity = 4096;

    private readonly Lock _gate = new();
    private readonly HashSet<RequestId> _known = [];
    private readonly Queue<RequestId> _order = new();

    /// <returns>False if the request has been counted already.</returns>
    public bool TryAdd(RequestId request)
    {
        lock (_gate)
        {
            if (!_known.Add(request))
            {
                return false;
            }

            _order.Enqueue(request);
            if (_order.Count > Capacity)
            {
                _known.Remove(_order.Dequeue());
            }

            return true;
        }
    }
}
