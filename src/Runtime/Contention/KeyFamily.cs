namespace LockActors.Monitoring;

/// <summary>Derives the pattern that a key shares with similar keys. It depends on the key alone, so that all silos
/// agree, and the family of a pattern is that pattern.</summary>
/// <remarks>A segment is a variable if it is <see cref="IdRecognizer">spelled like an id</see>. So is the last one,
/// unless it follows a variable: <c>stock/lamp</c> is in <c>stock/*</c>, and <c>orders/42/payment</c> in
/// <c>orders/*/payment</c>. Other variables are found by their number of values; see
/// <see cref="KeyPartValueCounter"/>.</remarks>
internal static class KeyFamily
{
    /// <summary>The family that sums up the minor ones. No key is empty.</summary>
    public const string Other = "";

    /// <summary>The size of the buffer for a pattern. A longer pattern ends in a wildcard.</summary>
    public const int MaxLength = 100;

    public const char Wildcard = '*';

    private const string RestOfUrl = "://";

    public static string Of(string key) => Of(key, stackalloc char[MaxLength]).ToString();

    public static ReadOnlySpan<char> Of(ReadOnlySpan<char> key, Span<char> buffer) => Of(key, buffer, 0, out _);

    /// <summary>Derives a key's family, and finds where the text after a prefix of the key begins in it. If the prefix
    /// ends within a variable, that is the variable's wildcard.</summary>
    public static ReadOnlySpan<char> Of(
        ReadOnlySpan<char> key, Span<char> buffer, int prefixLength, out int afterPrefix)
    {
        var length = 0;
        var followsId = false;
        var followsWildcard = false;
        afterPrefix = -1;
        for (int start = 0, end; start < key.Length; start = end)
        {
            // A segment includes the separator before it.
            var isUrl = start > 0 && key[start..].StartsWith(RestOfUrl);
            end = isUrl ? key.Length : EndOfSegment(key, start);
            var segment = key[start..end];
            var isLast = end == key.Length;
            var isWildcard = segment is [.. var stem, Wildcard] && !isUrl && IdRecognizer.IsAbsent(stem);
            var kept = isUrl ? RestOfUrl.Length
                : isWildcard ? segment.Length - 1
                : start == 0 ? IdRecognizer.StartInFirst(segment, isLast)
                : (isLast && !followsId) || IdRecognizer.IsInLater(segment) ? 1
                : -1;
            var isId = kept >= 0;
            kept = isId ? kept : segment.Length;

            // The last segment that fits leaves room for a separator and a wildcard.
            if (length + kept + (isId ? 1 : 0) > MaxLength - 2)
            {
                (kept, isId, end) = (start == 0 ? 0 : 1, true, key.Length);
            }

            // Neighbouring ids, such as the parts of a date, are one variable. A pattern keeps all its wildcards.
            if (!(isId && followsId) || (isWildcard && followsWildcard))
            {
                afterPrefix = afterPrefix < 0 && prefixLength < end
                    ? length + Math.Min(prefixLength - start, kept)
                    : afterPrefix;
                segment[..kept].CopyTo(buffer[length..]);
                length += kept;
                if (isId)
                {
                    buffer[length++] = Wildcard;
                }
            }
            else if (afterPrefix < 0 && prefixLength < end)
            {
                afterPrefix = length - 1;
            }

            (followsId, followsWildcard) = (isId, isWildcard);
        }

        afterPrefix = afterPrefix < 0 ? length : afterPrefix;
        return buffer[..length];
    }

    /// <summary>Whether every key of a family begins with a prefix.</summary>
    public static bool IsUnder(string family, string prefix) => family != Other
        && !prefix.Contains(Wildcard) && family.StartsWith(prefix, StringComparison.Ordinal);

    /// <summary>Whether a family is under one of the prefixes. An empty list stands for all keys.</summary>
    public static bool IsUnder(string family, IReadOnlyList<string> prefixes) =>
        prefixes.Count == 0 || prefixes.Any(each => IsUnder(family, each));

    /// <summary>Shortens text without splitting a surrogate pair.</summary>
    public static ReadOnlySpan<char> Truncate(ReadOnlySpan<char> text, int length) =>
        text.Length <= length ? text
        : length <= 0 ? []
        : text[..(char.IsLowSurrogate(text[length]) ? length - 1 : length)];

    /// <summary>Returns the end of the segment that contains a position.</summary>
    public static int EndOfSegment(ReadOnlySpan<char> key, int position) =>
        key[(position + 1)..].IndexOfAny('/', ':') is >= 0 and var next ? position + 1 + next : key.Length;
}
