namespace LockActors.Fencing.Tests;

/// <summary>Merged saves on SQLite.</summary>
public sealed class SqliteRowMergeTests(SqliteDatabase database)
    : RowMergeSuite(database), IClassFixture<SqliteDatabase>;
