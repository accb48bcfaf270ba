using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Contexts that are created for their locks, on PostgreSQL.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresFencedFactoryTests(PostgresDatabase database, ITestOutputHelper output)
    : FencedFactorySuite(database, output), IClassFixture<PostgresDatabase>;
