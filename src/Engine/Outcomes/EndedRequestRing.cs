namespace LockActors.Engine;

/// <summary>A ring buffer of the last <see cref="EndedRequests.Capacity"/> finished requests. It grows on demand,
/// because most keys are used once.</summary>
internal struct EndedRequestRing()
{
    private EndedRequest[] _entries = [];
    private int _next;

    public readonly bool IsEmpty => _entries.Length == 0;

    /// <returns>The entry that it has replaced, or the default value.</returns>
    public EndedRequest Add(in EndedRequest ended)
    {
        if (_next == _entries.Length && _entries.Length < EndedRequests.Capacity)
        {
            Array.Resize(ref _entries, Math.Max(4, _entries.Length * 2));
        }

        _next %= _entries.Length;
        var replaced = _entries[_next];
        _entries[_next++] = ended;
        return replaced;
    }

    public readonly EndedRequest? Find(RequestId request)
    {
        foreach (ref readonly var entry in _entries.AsSpan())
        {
            if (entry.Request == request)
            {
                return entry;
            }
        }

        return null;
    }

    public readonly EndedRequest? Find(LeaseId lease)
    {
        foreach (ref readonly var entry in _entries.AsSpan())
        {
            if (entry.Lease == lease)
            {
                return entry;
            }
        }

        return null;
    }

    /// <summary>Forgets that a lease has ended.</summary>
    public readonly void Forget(LeaseId lease)
    {
        foreach (ref var entry in _entries.AsSpan())
        {
            entry = entry.Reopen(lease);
        }
    }

    /// <summary>Removes the lease ids of a shared lease's holders that have expired.</summary>
    public readonly void ForgetExpiredIn(LeaseId group)
    {
        foreach (ref var entry in _entries.AsSpan())
        {
            var hasExpiredInGroup = entry.Reason == EndReason.Expired && entry.Lease.IsIn(group);
            entry = hasExpiredInGroup ? entry with { Lease = default } : entry;
        }
    }

    /// <summary>Remembers a request that has ended as cancelled.</summary>
    public readonly void MarkCancelled(RequestId request)
    {
        foreach (ref var entry in _entries.AsSpan())
        {
            entry = entry.Request == request ? entry with { Reason = EndReason.Cancelled } : entry;
        }
    }

    /// <summary>Appends all entries, the oldest first.</summary>
    public readonly void CopyTo(List<EndedRequest> all)
    {
        for (var i = 0; i < _entries.Length; i++)
        {
            var entry = _entries[(_next + i) % _entries.Length];
            if (entry.Reason != EndReason.None)
            {
                all.Add(entry);
            }
        }
    }
}
