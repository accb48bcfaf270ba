using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Contexts that are created for their locks, on SQLite.</summary>
public sealed class SqliteFencedFactoryTests(SqliteDatabase database, ITestOutputHelper output)
    : FencedFactorySuite(database, output), IClassFixture<SqliteDatabase>;
