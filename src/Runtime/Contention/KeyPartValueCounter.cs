namespace LockActors.Monitoring;

/// <summary>Counts how many values each <see cref="KeyFamilyPart"/> has. A part with many values is a variable, however
/// it is spelled.</summary>
/// <remarks>Not thread-safe. It keeps hash codes only, so it allocates nothing for a name.</remarks>
internal sealed class KeyPartValueCounter
{
    /// <summary>A part with more values than this is a variable, such as a user name.</summary>
    public const int MaxConstants = 32;

    /// <summary>At this many values it starts anew, which bounds its memory.</summary>
    private const int Capacity = 8192;

    private readonly Dictionary<int, int> _counts = [];
    private readonly HashSet<(int Context, int Value)> _seen = [];

    public void Add(ReadOnlySpan<char> family, ReadOnlySpan<KeyFamilyPart> parts)
    {
        if (_seen.Count >= Capacity)
        {
            _counts.Clear();
            _seen.Clear();
        }

        foreach (var part in parts)
        {
            var context = ContextOf(family, part);
            var count = _counts.GetValueOrDefault(context);
            if (count <= MaxConstants && _seen.Add((context, string.GetHashCode(family[part.Value]))))
            {
                _counts[context] = count + 1;
            }
        }
    }

    /// <summary>Returns the first part with the most values. Counting stops above <see cref="MaxConstants"/>.</summary>
    public (KeyFamilyPart Part, int Values) MostVaried(ReadOnlySpan<char> family, ReadOnlySpan<KeyFamilyPart> parts)
    {
        (KeyFamilyPart Part, int Values) most = default;
        foreach (var part in parts)
        {
            var values = _counts.GetValueOrDefault(ContextOf(family, part));
            most = values > most.Values ? (part, values) : most;
        }

        return most;
    }

    /// <summary>Replaces the segments that have many values with wildcards, after counting this family.</summary>
    public ReadOnlySpan<char> CountAndGeneralize(ReadOnlySpan<char> family, Span<char> buffer)
    {
        Span<KeyFamilyPart> room = stackalloc KeyFamilyPart[KeyFamilyPart.MaxCount];
        while (true)
        {
            var parts = KeyFamilyPart.FindIn(family, room);
            if (MostVaried(family, parts) is not (var part, > MaxConstants))
            {
                // The value that exceeds the limit keeps its name, so that a report finds the same variable.
                Add(family, parts);
                return family;
            }

            family = part.Generalize(family, buffer);
        }
    }

    private static int ContextOf(ReadOnlySpan<char> family, KeyFamilyPart part) =>
        string.GetHashCode(family[part.Context]) + (part.Context.Start.Value == 0 ? 0 : 1);
}
