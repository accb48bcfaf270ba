using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Reused contexts on PostgreSQL, with synchronous saves and transactions.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresSynchronousContextTests(PostgresDatabase database, ITestOutputHelper output)
    : ReusedContextSuite(database, output), IClassFixture<PostgresDatabase>
{
    protected override bool IsSynchronous => true;
}
