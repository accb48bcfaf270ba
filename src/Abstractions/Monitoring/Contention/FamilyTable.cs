using System.Runtime.InteropServices;

namespace LockActors.Monitoring;

/// <summary>The totals of a bounded number of key families. To make room, it first joins families that differ in one
/// name, and then moves the least important to <see cref="KeyFamily.Other"/>. No count is ever dropped.</summary>
/// <remarks>Not thread-safe.</remarks>
/// <param name="learned">The variety of the parts in earlier tables, which this table adds to. Without it, many shapes
/// of keys would fill each new table before any of them has shown its variable. Default: none.</param>
internal sealed class FamilyTable(PartVariety? learned = null)
{
    private const int Capacity = 256;
    private const int MaxReported = 50;
    private const int MaxVariablesToFind = 5;

    private readonly PartVariety? _learned = learned;
    private readonly Dictionary<string, FamilyTotals> _families = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, FamilyTotals> Families => _families;

    /// <summary>Gets or creates the totals of a family. They are valid until the next call.</summary>
    public FamilyTotals Of(ReadOnlySpan<char> family)
    {
        if (_families.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(family, out var known))
        {
            return known;
        }

        var parts = FamilyPart.FindIn(family, stackalloc FamilyPart[FamilyPart.MaxCount]);
        if (FamilyPart.TryFindGeneral(family, parts, _families, out var general))
        {
            return _families[general];
        }

        return GetOrMakeRoom(_learned is null ? family : _learned.Learn(family, stackalloc char[family.Length]));
    }

    public void Add(FamilyTable other)
    {
        foreach (var (name, totals) in other._families)
        {
            Of(name).Add(totals);
        }
    }

    /// <summary>Shrinks the table to a size, plus that of <see cref="KeyFamily.Other"/>.</summary>
    public void Compact(int bytes)
    {
        Keep(bytes, static (name, totals) =>
        {
            totals.Compact();
            return totals.Bytes + (sizeof(char) * name.Length);
        });
        _families.GetValueOrDefault(KeyFamily.Other)?.Compact();
        _families.TrimExcess();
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

    private void Keep(int budget, Func<string, FamilyTotals, int> costOf, ContentionWindow? window = null)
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
        Span<FamilyPart> buffer = stackalloc FamilyPart[FamilyPart.MaxCount];
        var variety = new PartVariety();
        var names = _families.Keys.ToList();
        foreach (var name in names)
        {
            variety.Add(name, FamilyPart.FindIn(name, buffer));
        }

        var hasChanged = false;
        foreach (var name in names)
        {
            if (Generalize(name, FamilyPart.FindIn(name, buffer), variety) is { } general
                && window?.Covers(general) != false)
            {
                Move(name, general);
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    private string? Generalize(string family, ReadOnlySpan<FamilyPart> parts, PartVariety variety) =>
        FamilyPart.TryFindGeneral(family, parts, _families, out var known) ? known
        : variety.MostVaried(family, parts) is (var part, > PartVariety.MaxConstants)
            ? part.Generalize(family, stackalloc char[family.Length]).ToString()
        : null;

    private FamilyTotals GetOrMakeRoom(ReadOnlySpan<char> family)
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

    private FamilyTotals GetOrAdd(string family) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_families, family, out _) ??= new();
}
