using LockActors.TestKit;

namespace LockActors.Fencing.Tests;

/// <summary>Stale entities on PostgreSQL.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresStaleEntityTests(PostgresDatabase database)
    : StaleEntitySuite(database), IClassFixture<PostgresDatabase>;
