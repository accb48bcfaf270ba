using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A connection that carries one batch at a time, with its <c>WAIT</c>.</summary>
internal sealed class ReplicaAckConnection(Func<Task<IConnectionMultiplexer>> connect) : IAsyncDisposable
{
    private Task<IConnectionMultiplexer>? _connecting;

    /// <summary>Opens the connection. StackExchange.Redis reconnects by itself.</summary>
    /// <exception cref="IOException">The server is part of a cluster, where <c>WAIT</c> would go to an arbitrary
    /// master, because it has no key.</exception>
    public async Task<IConnectionMultiplexer> OpenAsync()
    {
        if (_connecting is null or { IsFaulted: true })
        {
            _connecting = connect();
        }

        var connection = await _connecting.ConfigureAwait(false);
        return MasterLink.IsCluster(connection)
            ? throw new IOException("Replicas is not supported on a Redis Cluster; set it to 0")
            : connection;
    }

    /// <summary>Closes the connection. The next batch opens a new one.</summary>
    public async ValueTask DisposeAsync()
    {
        var connecting = _connecting;
        _connecting = null;
        if (connecting is { IsCompletedSuccessfully: true })
        {
            await connecting.Result.CloseAsync(allowCommandsToComplete: false).ConfigureAwait(false);
        }
    }
}
