using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace LockActors.Monitoring;

/// <summary>A part of a family's pattern that may be a variable, such as <c>acme</c> in <c>import_acme</c>.</summary>
/// <remarks>Parts of different families are values of the same variable if they have the same context. That is all the
/// text before the part, or the next word if the part begins the key. A part without a context is never a variable,
/// because nothing tells <c>acme/*</c> from <c>orders/*</c>.</remarks>
/// <param name="Value">The part's own text.</param>
/// <param name="Context">The text that identifies the variable.</param>
/// <param name="Replaced">The text that a wildcard replaces. It reaches to the end of the segment, unless the part
/// begins the key, because a name such as <c>north-east</c> may have separators.</param>
internal readonly record struct KeyFamilyPart(Range Value, Range Context, Range Replaced)
{
    /// <summary>The size of the buffer for the parts of a family. Further parts stay as they are.</summary>
    public const int MaxCount = 16;

    private const int MaxInner = 12;

    /// <summary>The length of a tenant's prefix and a pattern. It bounds the buffers on the stack.</summary>
    private const int LongestFamily = LockKey.MaxLength + KeyFamily.MaxLength;

    private static readonly SearchValues<char> Separators = SearchValues.Create(" !\"#$%&'()+,-./:;<=>?@[\\]^_`{|}~");

    /// <summary>Finds the parts of a family, in the order in which they are best replaced.</summary>
    public static ReadOnlySpan<KeyFamilyPart> FindIn(ReadOnlySpan<char> family, Span<KeyFamilyPart> buffer)
    {
        var first = family.IndexOfAnyExcept(Separators);
        if (first < 0 || family.Length > LongestFamily)
        {
            return [];
        }

        var count = 0;
        for (int start = EndOfWord(family, first), end; start < family.Length && count < MaxInner; start = end)
        {
            end = start + 1;
            if (IsInWord(family[start]))
            {
                end = EndOfWord(family, start);
                buffer[count++] = new(start..end, ..start, start..KeyFamily.EndOfSegment(family, start));
            }
        }

        for (var end = Math.Min(KeyFamily.EndOfSegment(family, first), family.Length - 1);
            end > first && count < MaxCount;
            end--)
        {
            if (Separators.Contains(family[end]) && !family[..end].Contains(KeyFamily.Wildcard)
                && StartOfWord(family, end) is var word && word < family.Length)
            {
                buffer[count++] = new(first..end, end..EndOfWord(family, word), first..end);
            }
        }

        return buffer[..count];
    }

    /// <summary>Returns the pattern in which this part is a variable. It is no longer than the family, which
    /// may be in the same buffer.</summary>
    public ReadOnlySpan<char> Generalize(ReadOnlySpan<char> family, Span<char> buffer)
    {
        var start = Replaced.Start.Value;
        var rest = family[Replaced.End..];
        family[..start].CopyTo(buffer);
        buffer[start] = KeyFamily.Wildcard;
        rest.CopyTo(buffer[(start + 1)..]);
        return buffer[..(start + 1 + rest.Length)];
    }

    /// <summary>Finds a known family in which one of a family's parts is a variable already.</summary>
    public static bool TryFindGeneral<T>(
        ReadOnlySpan<char> family,
        ReadOnlySpan<KeyFamilyPart> parts,
        Dictionary<string, T> known,
        [NotNullWhen(true)] out string? general)
    {
        var lookup = known.GetAlternateLookup<ReadOnlySpan<char>>();
        Span<char> buffer = stackalloc char[parts.IsEmpty ? 0 : family.Length];
        foreach (var part in parts)
        {
            if (lookup.TryGetValue(part.Generalize(family, buffer), out general, out _))
            {
                return true;
            }
        }

        general = null;
        return false;
    }

    private static bool IsInWord(char each) => each != KeyFamily.Wildcard && !Separators.Contains(each);

    private static int StartOfWord(ReadOnlySpan<char> family, int from)
    {
        while (from < family.Length && !IsInWord(family[from]))
        {
            from++;
        }

        return from;
    }

    /// <summary>A word also ends before a capital or a number that follows a small letter.</summary>
    private static int EndOfWord(ReadOnlySpan<char> family, int start)
    {
        var end = start + 1;
        while (end < family.Length && IsInWord(family[end])
            && !(char.IsAsciiLetterLower(family[end - 1]) && family[end] is (>= '0' and <= '9') or (>= 'A' and <= 'Z')))
        {
            end++;
        }

        return end;
    }
}
