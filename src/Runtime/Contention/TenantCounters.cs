namespace LockActors.Monitoring;

/// <summary>The running totals of tenants' keys, by prefix and family. An event is counted once here, and reaches both
/// its family and its tenant when the totals are read. Not thread-safe.</summary>
internal sealed class TenantCounters
{
    private const int Capacity = 1024;

    /// <summary>With more tenants than this, an interval would drop most of them anyway.</summary>
    private const int FewTenants = 128;

    private readonly Dictionary<string, Counter> _counters = new(StringComparer.Ordinal);
    private readonly HashSet<string> _prefixes = new(StringComparer.Ordinal);

    /// <summary>Whether a few tenants have filled it with their families. Many tenants would only fill it again and
    /// again, which would allocate for each event.</summary>
    public bool IsWorthClearing => _counters.Count >= Capacity && _prefixes.Count <= FewTenants;

    /// <summary>Gets or creates the totals of a tenant's family, or returns null if there is no room.</summary>
    public KeyFamilyTotals? Of(string prefix, ReadOnlySpan<char> family, int afterPrefix, bool isListed)
    {
        Span<char> id = stackalloc char[2 + family.Length + prefix.Length];
        (id[0], id[1]) = ((char)family.Length, (char)afterPrefix);
        family.CopyTo(id[2..]);
        prefix.CopyTo(id[(2 + family.Length)..]);
        var counters = _counters.GetAlternateLookup<ReadOnlySpan<char>>();
        if (!counters.TryGetValue(id, out var counter) && _counters.Count < Capacity)
        {
            _prefixes.Add(prefix);
            counters[id] = counter = new(prefix, family.ToString(), afterPrefix, new() { IsListed = isListed });
        }

        return counter.Totals;
    }

    public void AddTo(KeyFamilyTable table, KeyPartValueCounter? learned)
    {
        Span<char> buffer = stackalloc char[KeyFamily.MaxLength];
        foreach (var counter in _counters.Values.Where(static counter => !counter.Totals.IsListed))
        {
            learned?.CountAndGeneralize(counter.Family, buffer);
        }

        foreach (var (prefix, family, afterPrefix, totals) in _counters.Values)
        {
            var name = learned is null || totals.IsListed ? family : learned.CountAndGeneralize(family, buffer);
            table.Of(name, totals.IsListed).Add(totals);
            table.Tenants.Of(prefix, family.AsSpan(afterPrefix), totals.IsListed).Add(totals);
        }
    }

    public void Clear()
    {
        _counters.Clear();
        _prefixes.Clear();
    }

    private readonly record struct Counter(string Prefix, string Family, int AfterPrefix, KeyFamilyTotals Totals);
}
