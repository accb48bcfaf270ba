namespace LockActors.Engine;

/// <summary>Counts the callers that wait inside their clients, as the queued requests of those clients last reported
/// them. A backlog is forgotten with its last request, so that a crashed client leaves no count behind.</summary>
internal sealed class ClientBacklogs
{
    private readonly Dictionary<long, (int Requests, int Callers)> _byId = [];

    public int Total
    {
        get
        {
            var total = 0;
            foreach (var backlog in _byId.Values)
            {
                total += backlog.Callers;
            }

            return total;
        }
    }

    public void OnQueued(IClientBacklog backlog) =>
        _byId[backlog.Id] = (_byId.GetValueOrDefault(backlog.Id).Requests + 1, backlog.Count);

    public void OnPolled(IClientBacklog backlog)
    {
        if (_byId.TryGetValue(backlog.Id, out var known))
        {
            _byId[backlog.Id] = known with { Callers = backlog.Count };
        }
    }

    public void OnDequeued(IClientBacklog backlog)
    {
        if (_byId.Remove(backlog.Id, out var known) && known.Requests > 1)
        {
            _byId[backlog.Id] = known with { Requests = known.Requests - 1 };
        }
    }
}
