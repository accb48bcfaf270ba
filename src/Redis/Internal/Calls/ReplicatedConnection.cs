using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A connection that carries one batch at a time, and the <c>WAIT</c> behind it.</summary>
/// <param name="connect">Makes it.</param>
internal sealed class ReplicatedConnection(Func<Task<IConnectionMultiplexer>> connect) : IAsyncDisposable
{
    private Task<IConnectionMultiplexer>? _connecting;

    /// <summary>The connection; StackExchange.Redis goes on trying by itself.</summary>
    /// <exception cref="IOException">It leads to a cluster: a <c>WAIT</c> has no key, and would ask any of its
    /// masters.</exception>
    public async Task<IConnectionMultiplexer> OpenAsync()
    {
        if (_connecting is null or { IsFaulted: true })
        {
            _connecting = connect();
        }

        var connection = await _connecting.ConfigureAwait(false);
        return RedisMaster.IsCluster(connection)
            ? throw new IOException("Replicas is not supported on a Redis Cluster; set it to 0")
            : connection;
    }

    /// <summary>Drops the connection: the next batch makes a new one.</summary>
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
