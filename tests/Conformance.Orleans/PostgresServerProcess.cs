using LockActors.TestKit;

namespace LockActors.Conformance.Orleans;

/// <summary>A server that keeps leases in PostgreSQL.</summary>
public sealed class PostgresServerProcess : ServerProcess
{
    /// <inheritdoc/>
    public override string? WhyMissing => PostgresServer.WhyMissing;

    /// <summary>A row has the lease of one instance, and there is no wait queue.</summary>
    protected override bool SharesReadersAndQueue => false;

    /// <inheritdoc/>
    protected override async Task<(IAsyncDisposable Store, string[] Args)> StartStoreAsync()
    {
        var postgres = await PostgresServer.StartAsync();
        return (postgres, ["--store", "postgres", "--postgres", postgres.Connection]);
    }
}
