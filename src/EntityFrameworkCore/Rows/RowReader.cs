using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Reads the current rows of tracked entities, with one query for each entity type.</summary>
internal static class RowReader
{
    /// <summary>Reading this many rows for each entity costs less than the round trips of exact queries.</summary>
    private const int MaxRowsPerEntity = 10;

    /// <summary>Leaves out the elements of JSON arrays, and rows that cannot be read, for example by a role that may
    /// only insert them.</summary>
    public static async Task<List<CurrentDatabaseRow>> ReadAsync(IEnumerable<EntityEntry> entries, RowQueries queries)
    {
        List<CurrentDatabaseRow> rows = [];
        var keyed = entries.Where(static entry => !OwnedJsonCollections.IsElement(entry.Metadata));
        foreach (var query in KeyQuery.For(keyed))
        {
            try
            {
                foreach (var part in await DivideAsync(query, queries).ConfigureAwait(false))
                {
                    await ReadAsync(part, queries, rows).ConfigureAwait(false);
                }
            }
            catch (Exception error) when (RowQueries.IsUnsupported(error))
            {
                FenceLog.Of(queries.Context).EntityNotReloaded(query.Entries[0].Metadata.DisplayName(), error.Message);
            }
        }

        return rows;
    }

    /// <summary>Divides a query for composite keys, unless it matches few other rows, as in most join tables. SQLite
    /// has no round trips to save.</summary>
    private static async Task<List<KeyQuery>> DivideAsync(KeyQuery query, RowQueries queries)
    {
        var exact = query.SplitToMatchOnlyOwnRows();
        if (exact.Count <= 2 || queries.Context.Database.ProviderName == ProviderNames.Sqlite)
        {
            return exact;
        }

        var result = await queries.ListAsync(query.RowCount()).ConfigureAwait(false);
        return result is [[var count]] && count > MaxRowsPerEntity * query.Entries.Length ? exact : [query];
    }

    private static async Task ReadAsync(KeyQuery query, RowQueries queries, List<CurrentDatabaseRow> rows)
    {
        var found = await ListAsync(query, queries).ConfigureAwait(false);
        var byKey = found.ToLookup(row => new RowKey(query.Key, property => row[property]));

        // A database can match a key that is spelled differently, in another case or with padding.
        var hasOtherSpelling = query.Key.Any(column => found
            .Select(row => new RowKey([column], property => row[property]))
            .Except(query.Entries.Select(entry => RowKey.Of(entry, [column])))
            .Any());
        foreach (var entry in query.Entries)
        {
            var values = byKey[RowKey.Of(entry, query.Key)].FirstOrDefault();
            if (values is null && hasOtherSpelling)
            {
                values = (await ListAsync(new([[entry]]), queries).ConfigureAwait(false)).FirstOrDefault();
            }

            rows.Add(new(entry, values));
        }
    }

    private static async Task<List<Dictionary<IPropertyBase, object?>>> ListAsync(KeyQuery query, RowQueries queries)
    {
        var type = query.Entries[0].Metadata;
        IPropertyBase[] scalars = [.. RowValues.MembersOf(type).OfType<IProperty>().Where(IsSelectable)];

        // A query cannot select every such member by name, so they are taken from a copy of the entity.
        IPropertyBase[] nested = [.. RowValues.MembersOf(type).Except(scalars), .. type.OwnedJson()];
        var rows = await queries.ListAsync(query.Values(scalars, withEntity: nested.Length > 0)).ConfigureAwait(false);
        return rows.ConvertAll(row => scalars.Zip(row)
            .Concat(nested.Select(member => (member, member.GetGetter().GetClrValueUsingContainingEntity(row[^1]!))))
            .ToDictionary());
    }

    /// <summary>PostgreSQL's provider fails to select a list that is null in a JSON document.</summary>
    private static bool IsSelectable(IProperty property) =>
        property.IsShadowProperty() || !(property.IsPrimitiveCollection && property.DeclaringType.IsMappedToJson());
}
