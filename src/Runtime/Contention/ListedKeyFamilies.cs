namespace LockActors.Monitoring;

/// <summary>The key families that an application has listed. A wildcard matches any text, and the first pattern that
/// matches a whole key is its family.</summary>
internal sealed class ListedKeyFamilies(IEnumerable<string> patterns)
{
    public const int MaxCount = 200;

    private readonly (string Name, string[] Literals)[] _patterns =
        [.. patterns.Select(static pattern => (pattern, pattern.Split(KeyFamily.Wildcard)))];

    public static ListedKeyFamilies None { get; } = new([]);

    /// <exception cref="ArgumentOutOfRangeException">The option <c>KeyFamilies</c> is invalid.</exception>
    public static void Validate(IReadOnlyList<string>? patterns)
    {
        var error = patterns is null ? "must not be null."
            : patterns.Count > MaxCount ? $"has {patterns.Count} patterns; the limit is {MaxCount}."
            : patterns.Select(static (each, at) => TextValidation.Explain($"item {at + 1}", each, KeyFamily.MaxLength))
                .FirstOrDefault(static error => error is not null);
        if (error is not null)
        {
            throw new ArgumentOutOfRangeException(null, $"KeyFamilies {error}");
        }
    }

    /// <returns>The key's family; null if no pattern matches.</returns>
    public string? Find(string key) => Find(key, 0, out _);

    /// <summary>Finds a key's family, and where the text after a prefix of the key begins in it. If the prefix ends
    /// within a variable, that is the variable's wildcard.</summary>
    public string? Find(string key, int prefixLength, out int afterPrefix)
    {
        foreach (var (name, literals) in key.Length == 0 ? [] : _patterns)
        {
            if (key.StartsWith(literals[0], StringComparison.Ordinal)
                && MatchRest(key, literals, prefixLength) is { } position)
            {
                afterPrefix = position;
                return name;
            }
        }

        afterPrefix = 0;
        return null;
    }

    /// <summary>Matches the literals after the first one, each of which follows a wildcard.</summary>
    /// <returns>The position in the pattern at which the prefix ends; null if the key does not match.</returns>
    private static int? MatchRest(ReadOnlySpan<char> key, string[] literals, int prefixLength)
    {
        var (inKey, inPattern) = (literals[0].Length, literals[0].Length);
        var afterPrefix = Math.Min(prefixLength, inPattern);
        for (var i = 1; i < literals.Length; i++)
        {
            var literal = literals[i];
            var skipped = i < literals.Length - 1 ? key[inKey..].IndexOf(literal) : key[inKey..].LastIndexOf(literal);
            if (skipped < 0)
            {
                return null;
            }

            inKey += skipped;
            inPattern++;
            if (prefixLength > inKey)
            {
                afterPrefix = inPattern + Math.Min(prefixLength - inKey, literal.Length);
            }

            inKey += literal.Length;
            inPattern += literal.Length;
        }

        return inKey == key.Length ? afterPrefix : null;
    }
}
