namespace LockActors.Monitoring;

/// <summary>One interval of a silo's contention history, on its way to another silo.</summary>
/// <param name="Families">The totals of each family, with one point each.</param>
/// <param name="Tenants">The same for each prefix of a <see cref="TenantTable"/>.</param>
internal sealed record HistoryInterval(
    DateTimeOffset Start, FamilyContention[] Families, Dictionary<string, FamilyContention[]> Tenants)
{
    /// <param name="table">A table that is no longer changed, and whose tenants' events have been added.</param>
    public static HistoryInterval Of(DateTimeOffset start, KeyFamilyTable table) =>
        new(start, Export(table), table.Tenants.Tables.ToDictionary(each => each.Key, each => Export(each.Value)));

    public KeyFamilyTable ToTable()
    {
        var table = new KeyFamilyTable();
        Import(Families, table);
        foreach (var (prefix, families) in Tenants)
        {
            Import(families, table.Tenants.TableOf(prefix));
        }

        return table;
    }

    private static FamilyContention[] Export(KeyFamilyTable table) =>
        [.. table.Families.Select(static family => family.Value.Export(family.Key))];

    private static void Import(FamilyContention[] families, KeyFamilyTable table) =>
        Array.ForEach(families, family => table.Of(family.Name, family.IsListed == true).Import(family));
}
