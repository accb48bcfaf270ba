using LockActors.TestKit;

namespace LockActors.Fencing.Tests;

/// <summary>Stale links, derived tables and JSON columns on SQLite.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SqliteStaleMappingTests(SqliteDatabase database)
    : StaleMappingSuite(database), IClassFixture<SqliteDatabase>;
