namespace LockActors.Engine;

/// <summary>Remembers how the last requests of a key ended, so that one that comes late or is sent again is told so
/// instead of being granted to no client. What was granted and released by one call each is remembered only until the
/// next one: no other call of it can be on its way. Outlives the machine of a free key.</summary>
internal sealed class EndedRequests
{
    public const int Capacity = 64;

    private EndedRequest[] _ring = [];
    private int _next;
    private EndedRequest _released;
    private bool _wasOfThisProcess;

    /// <summary>Whether no call can come late or again: only a client of this process was there, by one call for each
    /// grant and release.</summary>
    public bool IsSettled => _ring.Length == 0 && _wasOfThisProcess;

    /// <summary>When the last one ended.</summary>
    public TimeSpan At { get; private set; }

    /// <summary>The last lease that ended. Should it still stand in the store with more time left than any lease can
    /// have, and with its epoch, the store's clock went back. None for an adopted one that ran out here: the
    /// process that granted it renews it without a sign.</summary>
    public LeaseId LastLease { get; set; }

    /// <summary>Its epoch; 0 when its holder gave it up.</summary>
    public int LastEpoch { get; set; }

    /// <summary>That lease, if it was given up.</summary>
    public LeaseId LastGivenUp => ReasonOf(LastLease).IsGivenUp() ? LastLease : default;

    /// <summary>A holder is done, and with it its requests.</summary>
    public void Add(Holder holder, EndReason reason, TimeSpan now)
    {
        if (reason == EndReason.Released && holder is { Count: 1, HasAskedBefore: false })
        {
            (At, _released) = (now, new EndedRequest(holder.Request, holder.Lease, reason));
            _wasOfThisProcess = holder.IsOfThisProcess;
            return;
        }

        foreach (var request in holder.Requests)
        {
            Add(new EndedRequest(request, holder.Lease, reason), now);
        }
    }

    public void Add(in EndedRequest ended, TimeSpan now)
    {
        At = now;
        if (_next == _ring.Length && _ring.Length < Capacity)
        {
            Array.Resize(ref _ring, Math.Max(4, _ring.Length * 2));
        }

        _next %= _ring.Length;
        _ring[_next++] = ended;
    }

    public EndReason ReasonOf(RequestId request)
    {
        if (_released.Request == request && !request.IsNone)
        {
            return _released.Reason;
        }

        foreach (ref readonly var entry in _ring.AsSpan())
        {
            if (entry.Request == request)
            {
                return entry.Reason;
            }
        }

        return EndReason.None;
    }

    public EndReason ReasonOf(LeaseId lease)
    {
        if (lease.IsNone || _released.Lease == lease)
        {
            return lease.IsNone ? EndReason.None : _released.Reason;
        }

        foreach (ref readonly var entry in _ring.AsSpan())
        {
            if (entry.Lease == lease)
            {
                return entry.Reason;
            }
        }

        return EndReason.None;
    }

    /// <summary>All of them, the oldest first.</summary>
    public List<EndedRequest> Save()
    {
        var all = new List<EndedRequest>(_ring.Length + 1);
        for (var i = 0; i < _ring.Length; i++)
        {
            var entry = _ring[(_next + i) % _ring.Length];
            if (entry.Reason != EndReason.None)
            {
                all.Add(entry);
            }
        }

        if (_released.Reason != EndReason.None)
        {
            all.Add(_released);
        }

        return all;
    }
}
