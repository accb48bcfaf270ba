namespace LockActors.Fencing.Tests;

/// <summary>Stale entities on SQLite.</summary>
public sealed class SqliteStaleEntityTests(SqliteDatabase database)
    : StaleEntitySuite(database), IClassFixture<SqliteDatabase>;
