namespace LockActors.Fencing.Tests;

/// <summary>Stale links, derived tables and JSON columns on SQLite.</summary>
public sealed class SqliteStaleMappingTests(SqliteDatabase database)
    : StaleMappingSuite(database), IClassFixture<SqliteDatabase>;
