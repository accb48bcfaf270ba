namespace LockActors.Monitoring;

/// <summary>The prefixes of API keys, for each of which a process keeps a contention history apart. Thread-safe.
/// </summary>
/// <remarks>A family such as <c>tenants/*/orders/*</c> mixes tenants, so none of them may see it. Keeping every value
/// of every variable apart would cost memory and time for each new key, so only these prefixes are.</remarks>
internal sealed class TenantPrefixes
{
    private const int Capacity = 4096;

    private readonly Lock _gate = new();
    private volatile Entry[] _sorted = [];

    public IEnumerable<string> All => _sorted.Select(static each => each.Text);

    public void Add(IEnumerable<string> prefixes)
    {
        lock (_gate)
        {
            // No family is under a prefix with a wildcard.
            var usable = prefixes.Where(static each => each.Length > 0 && !each.Contains(KeyFamily.Wildcard));
            var all = All.Union(usable, StringComparer.Ordinal).Take(Capacity).ToList();
            if (all.Count == _sorted.Length)
            {
                return;
            }

            Entry? last = null;
            _sorted = [.. all.Order(StringComparer.Ordinal).Select(text => last = new(text, Enclosing(last, text)))];
        }
    }

    /// <summary>Returns the longest prefix of a key, or null.</summary>
    public string? Of(string key)
    {
        // Any prefix of the key is also a prefix of the last entry that does not sort after the key.
        var sorted = _sorted;
        var (low, high) = (0, sorted.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = string.CompareOrdinal(sorted[middle].Text, key) <= 0 ? (middle + 1, high) : (low, middle);
        }

        return low == 0 ? null : Enclosing(sorted[low - 1], key)?.Text;
    }

    private static Entry? Enclosing(Entry? entry, string key)
    {
        while (entry is not null && !key.StartsWith(entry.Text, StringComparison.Ordinal))
        {
            entry = entry.Parent;
        }

        return entry;
    }

    /// <param name="Text">The prefix.</param>
    /// <param name="Parent">The longest other prefix with which it begins.</param>
    private sealed record Entry(string Text, Entry? Parent);
}
