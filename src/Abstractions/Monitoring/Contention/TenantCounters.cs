namespace LockActors.Monitoring;

/// <summary>The running totals of tenants' keys, by prefix and family. An event is counted once here, and reaches both
/// its family and its tenant when the totals are read. Not thread-safe.</summary>
internal sealed class TenantCounters
{
    private const int Capacity = 1024;

    private readonly Dictionary<string, Counter> _counters = new(StringComparer.Ordinal);

    public bool IsFull => _counters.Count >= Capacity;

    public FamilyTotals Of(string prefix, ReadOnlySpan<char> family, int afterPrefix)
    {
        Span<char> id = stackalloc char[2 + family.Length + prefix.Length];
        (id[0], id[1]) = ((char)family.Length, (char)afterPrefix);
        family.CopyTo(id[2..]);
        prefix.CopyTo(id[(2 + family.Length)..]);
        var counters = _counters.GetAlternateLookup<ReadOnlySpan<char>>();
        if (!counters.TryGetValue(id, out var counter))
        {
            counters[id] = counter = new(prefix, family.ToString(), afterPrefix, new());
        }

        return counter.Totals;
    }

    public void AddTo(FamilyTable table, PartVariety? learned)
    {
        Span<char> buffer = stackalloc char[KeyFamily.MaxLength];
        foreach (var counter in _counters.Values)
        {
            learned?.Learn(counter.Family, buffer);
        }

        foreach (var (prefix, family, afterPrefix, totals) in _counters.Values)
        {
            table.Of(learned is null ? family : learned.Learn(family, buffer)).Add(totals);
            table.Tenants.Of(prefix, family.AsSpan(afterPrefix)).Add(totals);
        }
    }

    public void Clear() => _counters.Clear();

    private readonly record struct Counter(string Prefix, string Family, int AfterPrefix, FamilyTotals Totals);
}
