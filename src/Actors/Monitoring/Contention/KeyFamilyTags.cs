using System.Runtime.InteropServices;
using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>The values of the metric tag <c>lock.family</c>. Each value adds time series, so a process has at most
/// 150. Thread-safe.</summary>
/// <remarks>A tag cannot be taken back, and a name is known to be an id only after many others. So once tags are
/// scarce, a family that has several similar ones is on probation: it shares their pattern until it has recurred while
/// they remained few.</remarks>
internal sealed class KeyFamilyTags
{
    private const int Capacity = 150;
    private const string Other = "(other)";

    /// <summary>How many families are tagged immediately. Alerts may name them.</summary>
    private const int TrustedFamilies = 100;

    /// <summary>After those, how many values of a part get a tag at once.</summary>
    private const int TrustedValues = 3;

    /// <summary>After those, how many families of one word, such as <c>orders/*</c>, get a tag at once.</summary>
    private const int TrustedWords = 20;

    private const int EventsBeforeOwnTag = 100;

    /// <summary>The tags that no family gets after a probation, so that new shapes of keys always find room.</summary>
    private const int Reserve = 10;

    private const int MaxOnProbation = 4096;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _tags = new(StringComparer.Ordinal);
    private readonly KeyPartValueCounter _variety = new();

    /// <summary>The events of each family on probation, by the hash code of its pattern.</summary>
    private readonly Dictionary<int, int> _events = [];
    private int _words;

    public string Of(LockKey key)
    {
        var family = KeyFamily.Of(key.Value, stackalloc char[KeyFamily.MaxLength]);
        lock (_gate)
        {
            return family.IsEmpty ? Other : Of_NeedsLock(family);
        }
    }

    private string Of_NeedsLock(ReadOnlySpan<char> family)
    {
        if (_tags.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(family, out var tag))
        {
            return tag;
        }

        var parts = KeyFamilyPart.FindIn(family, stackalloc KeyFamilyPart[KeyFamilyPart.MaxCount]);
        _variety.Add(family, parts);
        var (part, values) = _variety.MostVaried(family, parts);
        if (values <= KeyPartValueCounter.MaxConstants
            && (_tags.Count < TrustedFamilies || PassesProbation_NeedsLock(family)))
        {
            return Add_NeedsLock(family);
        }

        if (values > TrustedValues)
        {
            return Of_NeedsLock(part.Generalize(family, stackalloc char[family.Length]));
        }

        if (KeyFamilyPart.TryFindGeneral(family, parts, _tags, out var general))
        {
            return general;
        }

        if (parts.IsEmpty && _words == TrustedWords)
        {
            return Other;
        }

        _words += parts.IsEmpty ? 1 : 0;
        return Add_NeedsLock(family);
    }

    private bool PassesProbation_NeedsLock(ReadOnlySpan<char> family)
    {
        if (_events.Count >= MaxOnProbation)
        {
            _events.Clear();
        }

        return _tags.Count < Capacity - Reserve
            && ++CollectionsMarshal.GetValueRefOrAddDefault(_events, string.GetHashCode(family), out _)
                >= EventsBeforeOwnTag;
    }

    private string Add_NeedsLock(ReadOnlySpan<char> family)
    {
        if (_tags.Count == Capacity)
        {
            return Other;
        }

        var tag = family.ToString();
        return _tags[tag] = tag;
    }
}
