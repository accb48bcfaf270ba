using System.Runtime.InteropServices;

namespace LockActors.Monitoring;

/// <summary>The totals of a bounded number of key families. To make room, it first joins families that differ in one
/// name, and then moves the least important to <see cref="KeyFamily.Other"/>. No count is ever dropped.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class FamilyTable
{
    private const int Capacity = 256;
    private const int MaxReported = 50;

    /// <summary>A segment with more values than this is an id, such as a user name.</summary>
    private const int MaxVariants = 32;

    private const int SegmentsToGeneralize = 5;

    private readonly Dictionary<string, FamilyTotals> _families = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, FamilyTotals> Families => _families;

    /// <summary>Gets or creates the totals of a family. They are valid until the next call.</summary>
    public FamilyTotals Of(ReadOnlySpan<char> family)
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
        Keep(MaxReported, static (_, _) => 1);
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

    private void Keep(int budget, Func<string, FamilyTotals, int> costOf)
    {
        for (var segment = 0; segment < SegmentsToGeneralize; segment++)
        {
            JoinVariants(segment);
        }

        foreach (var (name, totals) in _families.OrderByDescending(static each => each.Value.Importance).ToList())
        {
            if (name != KeyFamily.Other && (budget < 0 || (budget -= costOf(name, totals)) < 0))
            {
                Move(name, KeyFamily.Other);
            }
        }
    }

    private void JoinVariants(int segment)
    {
        foreach (var variants in _families.Keys.ToLookup(name => KeyFamily.Generalize(name, segment)))
        {
            if (variants.Key is { } general && (variants.Count() > MaxVariants || _families.ContainsKey(general)))
            {
                variants.ToList().ForEach(name => Move(name, general));
            }
        }
    }

    private void Move(string from, string to)
    {
        _families.Remove(from, out var totals);
        GetOrAdd(to).Add(totals!);
    }

    private FamilyTotals GetOrAdd(string family) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_families, family, out _) ??= new();
}
