using LockActors.Silo.Settings;
using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>Describes which schemas of a database have lease tables, and which of them a connection reaches. Silos that
/// used different schemas would grant the same lock.</summary>
/// <param name="WithTables">The schemas that have lease tables.</param>
/// <param name="Searched">The schemas of the connection's search path that exist, in its order.</param>
/// <param name="Path">The configured search path.</param>
internal sealed record PostgresTableLocations(
    string[] WithTables, string[] Searched, string Path, string Role, string Database)
{
    private const string Question =
        """
        SELECT ARRAY(
                SELECT nspname::text FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
                WHERE relname IN ('lease', 'lease_version', 'orleansquery')
                GROUP BY nspname HAVING count(*) = 3 ORDER BY nspname),
            current_schemas(false)::text[], current_setting('search_path'), current_user, current_database()
        """;

    public static async Task<PostgresTableLocations> ReadAsync(
        NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(Question, connection);
        await using var row = await command.ExecuteReaderAsync(cancellationToken);
        await row.ReadAsync(cancellationToken);
        return new((string[])row[0], (string[])row[1], row.GetString(2), row.GetString(3), row.GetString(4));
    }

    /// <summary>The first schema of a search path, as PostgreSQL reads it.</summary>
    public static string FirstOf(string path)
    {
        var first = path.Split(',')[0].Trim();
        return first.StartsWith('"')
            ? first.Trim('"').Replace("\"\"", "\"", StringComparison.Ordinal)
            : first.ToLowerInvariant();
    }

    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Chooses the schema whose tables hold the leases, or in which to create them. Behind a pooler that drops
    /// the search path, existing tables may be in the role's default schema.</summary>
    /// <param name="named">The schema that the connection string asks for.</param>
    /// <exception cref="ServerHostException">Other silos may use other tables.</exception>
    public string Choose(string named)
    {
        if (Searched.FirstOrDefault(WithTables.Contains) is { } reached)
        {
            return reached == named || !WithTables.Contains(named) ? reached : throw new ServerHostException(
                $"PostgreSQL has lease tables in the schemas '{named}' and '{reached}', and a pooler such as "
                + $"PgBouncer leads to '{reached}'. If all silos use that one, set Search Path="
                + $"{QuoteIfNeeded(reached)} in each connection string. If all use '{named}', {AlterRole(named)}");
        }

        if (!WithTables.Contains(named) && WithTables.FirstOrDefault(MayBeOurs) is { } other)
        {
            throw new ServerHostException(
                $"PostgreSQL has lease tables in the schema '{other}', and new ones in '{named}' would grant held "
                + $"locks again. Set Search Path={QuoteIfNeeded(other)} in the connection string. Behind a pooler, "
                + $"also {AlterRole(other)} If they belong to another service, run postgres.sql in '{named}'.");
        }

        return FirstOf(Path) == named || Searched.FirstOrDefault() == named ? named : throw new ServerHostException(
            $"PostgreSQL would not keep leases in the schema '{named}': a pooler such as PgBouncer does not pass on "
            + $"the search_path. To set it, {AlterRole(named)}");

        // Several services may share a database if each names its own schema.
        bool MayBeOurs(string schema) =>
            schema == "public" || schema == Role || named == PostgresConnectionString.Schema;
    }

    private static string QuoteIfNeeded(string name) =>
        name.All(static letter => char.IsAsciiLetterLower(letter) || letter == '_') ? name : Quote(name);

    private string AlterRole(string schema) =>
        $"run ALTER ROLE {Quote(Role)} IN DATABASE {Quote(Database)} SET search_path = {QuoteIfNeeded(schema)}; "
        + "then make the pooler reconnect (RECONNECT).";
}
