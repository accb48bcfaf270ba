using LockActors.TestKit;

namespace LockActors.Fencing.Tests;

/// <summary>Stale links, derived tables and JSON columns on PostgreSQL.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresStaleMappingTests(PostgresDatabase database)
    : StaleMappingSuite(database), IClassFixture<PostgresDatabase>;
