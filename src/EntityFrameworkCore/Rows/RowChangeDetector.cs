using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Tells another holder's write from the rounding, padding or normalizing of a value that the context saved
/// itself. The database decides, by casting both values to the column's type.</summary>
internal static class RowChangeDetector
{
    /// <summary>SQL Server accepts 2,100 parameters, and a comparison has two.</summary>
    private const int ComparisonsPerQuery = 500;

    /// <summary>Marks the differences that are rounding, and returns the entities that have no others.</summary>
    public static async Task<HashSet<object>> FindUnchangedAsync(List<CurrentDatabaseRow> rows, RowQueries queries)
    {
        // Not every type can be compared, but each can be cast to these. SQLite does not round.
        var comparable = queries.Context.Database.ProviderName switch
        {
            ProviderNames.PostgreSql => "text",
            ProviderNames.SqlServer => "varbinary(max)",
            _ => null,
        };
        var candidates = rows.SelectMany(static row => row.Differences).Where(MayBeRounding);
        foreach (var chunk in comparable is null ? [] : candidates.Chunk(ComparisonsPerQuery))
        {
            var equal = await FindEqualAsync(chunk, comparable!, queries).ConfigureAwait(false);
            equal.ForEach(index => chunk[index].IsRounding = true);
        }

        return rows.Where(row => !row.IsDeleted && row.Differences.TrueForAll(static one => one.IsRounding))
            .Select(static row => row.Entry.Entity)
            .ToIdentitySet();
    }

    private static bool MayBeRounding(RowValues.Difference difference) =>
        difference is { Member: IProperty property, Known: not (null or int or long or bool), Found: not null }
        && !property.DeclaringType.IsMappedToJson();

    private static async Task<List<int>> FindEqualAsync(
        RowValues.Difference[] differences, string comparable, RowQueries queries)
    {
        var database = queries.Context.Database;
        using var command = database.GetDbConnection().CreateCommand();
        List<object> parameters = [];
        var sql = string.Join(" UNION ALL ", differences.Select((one, index) =>
            $"SELECT {index} AS \"Value\" WHERE {Cast(one, one.Known)} = {Cast(one, one.Found)}"));
        try
        {
            return await queries.ListAsync(database.SqlQueryRaw<int>(sql, [.. parameters])).ConfigureAwait(false);
        }
        catch (Exception error) when (RowQueries.IsUnsupported(error))
        {
            return [];
        }

        string Cast(RowValues.Difference difference, object? value)
        {
            var mapping = ((IProperty)difference.Member).GetRelationalTypeMapping();
            var name = $"@value{parameters.Count}";
            parameters.Add(mapping.CreateParameter(command, name, value));
            return $"CAST(CAST({name} AS {mapping.StoreType}) AS {comparable})";
        }
    }
}
