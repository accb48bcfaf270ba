using LockActors.TestKit;
using Npgsql;

namespace LockActors.Silo.Tests;

/// <summary>One PostgreSQL for the tests of a class, each of which has a database of its own.</summary>
public sealed class PostgresFixture : IAsyncLifetime
{
    private PostgresServer? _server;

    internal PostgresServer Server =>
        _server ?? throw new InvalidOperationException("PostgreSQL did not start.");

    public async Task InitializeAsync()
    {
        if (PostgresServer.WhyMissing is null)
        {
            _server = await PostgresServer.StartAsync();
        }
    }

    public async Task DisposeAsync() => await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);

    /// <summary>Begins a test with an empty database.</summary>
    public async Task RenewAsync()
    {
        // PostgreSQL allows a hundred connections, and idle ones to the databases of earlier tests count.
        NpgsqlConnection.ClearAllPools();

        // The last test may have failed before it started PostgreSQL again.
        if (!Server.IsRunning)
        {
            await Server.StartAgainAsync();
        }

        await Server.RenewDatabaseAsync();
    }
}
