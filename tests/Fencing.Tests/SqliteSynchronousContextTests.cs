using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Reused contexts on SQLite, with synchronous saves and transactions.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SqliteSynchronousContextTests(SqliteDatabase database, ITestOutputHelper output)
    : ReusedContextSuite(database, output), IClassFixture<SqliteDatabase>
{
    protected override bool IsSynchronous => true;
}
