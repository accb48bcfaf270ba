namespace LockActors.Monitoring;

/// <summary>The key families of each of the <see cref="TenantPrefixes"/> in one interval. They repeat counts of the
/// interval's <see cref="KeyFamilyTable"/>, so that tenants can be dropped here without changing an operator's report.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class TenantTable
{
    /// <summary>Stands for the prefix in a tenant's own table, where no part of it may become a variable.</summary>
    private const string Root = "*/";

    private const int BytesPerTenant = 280;

    private readonly Dictionary<string, KeyFamilyTable> _tenants = new(StringComparer.Ordinal);

    /// <summary>The families of all tenants, with names that begin with their prefixes.</summary>
    public IEnumerable<KeyValuePair<string, KeyFamilyTotals>> Families => FamiliesUnder("");

    /// <summary>The table of each prefix.</summary>
    public IReadOnlyDictionary<string, KeyFamilyTable> Tables => _tenants;

    public KeyFamilyTable TableOf(string prefix) =>
        _tenants.TryGetValue(prefix, out var table) ? table : _tenants[prefix] = new();

    /// <summary>Gets or creates the totals of a tenant's family. They are valid until the next call.</summary>
    /// <param name="prefix">The tenant's prefix.</param>
    /// <param name="rest">The pattern after the prefix.</param>
    public KeyFamilyTotals Of(string prefix, ReadOnlySpan<char> rest, bool isListed) =>
        TableOf(prefix).Of(string.Concat(Root, rest), isListed);

    public IEnumerable<KeyValuePair<string, KeyFamilyTotals>> FamiliesUnder(string prefix) =>
        from tenant in _tenants
        where tenant.Key.StartsWith(prefix, StringComparison.Ordinal)
            || prefix.StartsWith(tenant.Key, StringComparison.Ordinal)
        from family in tenant.Value.Families
        let name = tenant.Key + (family.Key == KeyFamily.Other ? $"{KeyFamily.Wildcard}" : family.Key[Root.Length..])
        where KeyFamily.IsUnder(name, prefix)
        select KeyValuePair.Create(name, family.Value);

    public void Add(TenantTable other)
    {
        foreach (var (prefix, table) in other._tenants)
        {
            TableOf(prefix).Add(table);
        }
    }

    /// <summary>Shrinks the table to a size. Beginning with the least important tenant, it first sums up each one's
    /// families, and only then drops tenants.</summary>
    /// <returns>The remaining size.</returns>
    public int Compact(int bytes)
    {
        var sizes = _tenants.ToDictionary(static each => each.Key, each => Compact(each.Key, bytes));
        var total = sizes.Values.Sum();
        var prefixes = _tenants.OrderBy(static each => each.Value.Families.Values.Sum(static one => one.Importance))
            .Select(static each => each.Key).ToList();
        foreach (var prefix in prefixes.Where(each => _tenants[each].Families.Count > 1).TakeWhile(_ => total > bytes))
        {
            total -= sizes[prefix];
            total += sizes[prefix] = Compact(prefix, 0);
        }

        foreach (var prefix in prefixes.TakeWhile(_ => total > bytes))
        {
            total -= sizes[prefix];
            _tenants.Remove(prefix);
        }

        _tenants.TrimExcess();
        return total;
    }

    private int Compact(string prefix, int bytes) => BytesPerTenant + _tenants[prefix].Compact(bytes);
}
