using LockActors.TestKit;

namespace LockActors.Fencing.Tests;

/// <summary>Merged saves on PostgreSQL.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresRowMergeTests(PostgresDatabase database)
    : RowMergeSuite(database), IClassFixture<PostgresDatabase>;
