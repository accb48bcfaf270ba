namespace LockActors.Actors;

/// <summary>The keys that a scan of a lease store has found.</summary>
internal sealed class KeyScan
{
    /// <summary>Bounds the memory of a scan. An empty key prefix matches every key of a Redis.</summary>
    public const int MaxKeys = 250_000;

    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unlisted = new(StringComparer.Ordinal);

    /// <summary>In no particular order.</summary>
    public IReadOnlyCollection<string> Keys => _keys;

    /// <summary>The names of third-party keys that are not valid lock keys.</summary>
    public IReadOnlyCollection<string> Unlisted => _unlisted;

    /// <summary>Whether the scan was so much work for the store that its result should be reused.</summary>
    public bool IsCostly { get; set; }

    /// <summary>Why keys are missing; null if the scan is complete.</summary>
    public string? Problem { get; set; }

    /// <summary>Whether the scan must stop, because it has found more than <see cref="MaxKeys"/>.</summary>
    public bool IsFull => _keys.Count > MaxKeys;

    public void Add(string key)
    {
        _keys.Add(key);
        if (IsFull)
        {
            Problem = $"more than {MaxKeys} keys match, and only some of them are listed; name a longer prefix";
        }
    }

    public void AddUnlisted(string name)
    {
        if (_unlisted.Count < MaxKeys)
        {
            _unlisted.Add(name);
        }
    }
}
