using System.Runtime.InteropServices;

namespace LockActors.Monitoring;

/// <summary>The totals of a bounded number of key families. To make room, it first joins families that differ in one
/// name, and then moves the least important to <see cref="KeyFamily.Other"/>. No count is ever dropped.</summary>
/// <remarks>Not thread-safe.</remarks>
/// <param name="learned">The variety of the parts in earlier tables, which this table adds to. Without it, many shapes
/// of keys would fill each new table before any of them has shown its variable. Default: none.</param>
internal sealed class KeyFamilyTable(KeyPartValueCounter? learned = null)
{
    private const int Capacity = 256;
    private const int MaxReported = 50;
    private const int MaxVariablesToFind = 5;

    /// <summary>The size of the families and the tenants together, after <see cref="Compact"/>.</summary>
    private const int MaxCompactedBytes = 104_000;

    /// <summary>The size that tenants always leave to the families.</summary>
    private const int BytesBesideTenants = 35_000;

    private readonly KeyPartValueCounter? _learned = learned;
    private readonly Dictionary<string, KeyFamilyTotals> _families = new(StringComparer.Ordinal);
    private TenantTable? _tenants;
    private TenantCounters? _counters;

    /// <summary>The totals of each family. The events that were counted for a tenant appear only in the table to which
    /// this one is added.</summary>
    public IReadOnlyDictionary<string, KeyFamilyTotals> Families => _families;

    public TenantTable Tenants => _tenants ??= new();

    /// <summary>Gets or creates the totals for an event of a tenant. They are valid until the next call.</summary>
    /// <param name="family">The key's family.</param>
    /// <param name="prefix">The tenant's prefix, or null if the key has no tenant.</param>
    /// <param name="afterPrefix">Where the text after that prefix begins in the family.</param>
    /// <param name="isListed">Whether the application has listed the family.</param>
    public KeyFamilyTotals Of(ReadOnlySpan<char> family, string? prefix, int afterPrefix, bool isListed = false)
    {
        if (prefix is null)
        {
            return Of(family, isListed);
        }

        if (_counters is { IsWorthClearing: true })
        {
            _counters.AddTo(this, _learned);
            _counters.Clear();
            Tenants.Compact(MaxCompactedBytes);
        }

        return (_counters ??= new()).Of(prefix, family, afterPrefix, isListed) ?? Of(family, isListed);
    }

    /// <summary>Gets or creates the totals of a family. They are valid until the next call.</summary>
    /// <param name="isListed">Whether the application has listed the family, which then joins no similar one.</param>
    public KeyFamilyTotals Of(ReadOnlySpan<char> family, bool isListed = false)
    {
        if (isListed)
        {
            var listed = GetOrMakeRoom(family);
            listed.IsListed = true;
            return listed;
        }

        if (_families.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(family, out var known))
        {
            return known;
        }

        var parts = KeyFamilyPart.FindIn(family, stackalloc KeyFamilyPart[KeyFamilyPart.MaxCount]);
        if (KeyFamilyPart.TryFindGeneral(family, parts, _families, out var general))
        {
            return _families[general];
        }

        return GetOrMakeRoom(
            _learned is null ? family : _learned.CountAndGeneralize(family, stackalloc char[family.Length]));
    }

    public void Add(KeyFamilyTable other)
    {
        foreach (var (name, totals) in other._families)
        {
            Of(name, totals.IsListed).Add(totals);
        }

        other._counters?.AddTo(this, other._learned);
        if (other._tenants is { } tenants)
        {
            Tenants.Add(tenants);
        }
    }

    /// <summary>Returns the families that lie wholly under a window's prefixes.</summary>
    public IEnumerable<KeyValuePair<string, KeyFamilyTotals>> FamiliesIn(ContentionWindow window) =>
        window.Prefixes.Count == 0 ? _families : window.OutermostPrefixes().SelectMany(FamiliesUnder);

    /// <summary>Shrinks the table to a size, plus that of <see cref="KeyFamily.Other"/>. Its tenants get what
    /// is left of <see cref="MaxCompactedBytes"/>.</summary>
    /// <returns>The remaining size of the families.</returns>
    public int Compact(int bytes)
    {
        var size = Shrink(bytes);
        var left = MaxCompactedBytes - _tenants?.Compact(MaxCompactedBytes - Math.Min(size, BytesBesideTenants));
        return left < size ? Shrink(left.Value) : size;
    }

    public LockContention Summarize(ContentionWindow window, DateTimeOffset completeSince)
    {
        Keep(MaxReported, static (_, _) => 1, window);
        return new()
        {
            From = window.From,
            To = window.To,
            Step = window.Step,
            CompleteSince = completeSince,
            HasFailures = true,
            Families =
            [
                .. _families.Select(each => each.Value.Summarize(each.Key, window))
                    .OrderByDescending(static each => (each.TimeWaited, each.Grants))
                    .ThenBy(static each => each.Name, StringComparer.Ordinal),
            ],
        };
    }

    private static int CompactedSizeOf(string name, KeyFamilyTotals totals)
    {
        totals.Compact();
        return totals.Bytes + (sizeof(char) * name.Length);
    }

    /// <summary>Both the families and the tenants' families may count the same events, and either may lack some. So it
    /// takes the side with the higher counts.</summary>
    private List<KeyValuePair<string, KeyFamilyTotals>> FamiliesUnder(string prefix)
    {
        const double Rounding = 1e-9;
        var shared = _families.Where(each => KeyFamily.IsUnder(each.Key, prefix)).ToList();
        var own = _tenants?.FamiliesUnder(prefix).ToList() ?? [];
        return shared.Count == 0 || ImportanceOf(own) > ImportanceOf(shared) * (1 + Rounding) ? own : shared;

        static double ImportanceOf(List<KeyValuePair<string, KeyFamilyTotals>> families) =>
            families.Sum(static each => each.Value.Importance);
    }

    private int Shrink(int bytes)
    {
        Keep(bytes, CompactedSizeOf);
        _families.TrimExcess();
        return _families.Sum(static each => CompactedSizeOf(each.Key, each.Value));
    }

    private void Keep(int budget, Func<string, KeyFamilyTotals, int> costOf, ContentionWindow? window = null)
    {
        for (var round = 0; round < MaxVariablesToFind; round++)
        {
            if (!JoinVariants(window))
            {
                break;
            }
        }

        foreach (var (name, totals) in _families.OrderByDescending(static each => each.Value.Importance).ToList())
        {
            if (name != KeyFamily.Other && (budget < 0 || (budget -= costOf(name, totals)) < 0))
            {
                Move(name, KeyFamily.Other);
            }
        }
    }

    /// <summary>Replaces at most one part of each family with a wildcard, but never a part of a window's prefix.
    /// </summary>
    /// <returns>Whether any family has changed.</returns>
    private bool JoinVariants(ContentionWindow? window)
    {
        Span<KeyFamilyPart> buffer = stackalloc KeyFamilyPart[KeyFamilyPart.MaxCount];
        var variety = new KeyPartValueCounter();
        var names = _families.Where(static each => !each.Value.IsListed).Select(static each => each.Key).ToList();
        foreach (var name in names)
        {
            variety.Add(name, KeyFamilyPart.FindIn(name, buffer));
        }

        var hasChanged = false;
        foreach (var name in names)
        {
            if (Generalize(name, KeyFamilyPart.FindIn(name, buffer), variety) is { } general
                && window?.Covers(general) != false)
            {
                Move(name, general);
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    private string? Generalize(string family, ReadOnlySpan<KeyFamilyPart> parts, KeyPartValueCounter variety) =>
        KeyFamilyPart.TryFindGeneral(family, parts, _families, out var known) ? known
        : variety.MostVaried(family, parts) is (var part, > KeyPartValueCounter.MaxConstants)
            ? part.Generalize(family, stackalloc char[family.Length]).ToString()
        : null;

    private KeyFamilyTotals GetOrMakeRoom(ReadOnlySpan<char> family)
    {
        if (_families.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(family, out var known))
        {
            return known;
        }

        if (_families.Count >= Capacity)
        {
            Keep(Capacity / 4, static (_, _) => 1);
        }

        return GetOrAdd(family.ToString());
    }

    private void Move(string from, string to)
    {
        _families.Remove(from, out var totals);
        GetOrAdd(to).Add(totals!);
    }

    private KeyFamilyTotals GetOrAdd(string family) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_families, family, out _) ??= new();
}
