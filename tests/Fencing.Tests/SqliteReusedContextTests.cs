using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Reused contexts on SQLite.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SqliteReusedContextTests(SqliteDatabase database, ITestOutputHelper output)
    : ReusedContextSuite(database, output), IClassFixture<SqliteDatabase>;
