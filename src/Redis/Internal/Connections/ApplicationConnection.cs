using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The connection that the application shares. If the application disposes of it, for example to force a
/// reconnect, it is asked for the new one.</summary>
internal sealed class ApplicationConnection(Func<IConnectionMultiplexer> resolve)
{
    private volatile IConnectionMultiplexer _current = resolve();

    public IConnectionMultiplexer Current => _current;

    /// <summary>The client library has no property for this. A disposed connection still lists its addresses, but
    /// rejects them as unknown. Asking sends nothing.</summary>
    public static bool IsDisposed(IConnectionMultiplexer connection)
    {
        try
        {
            if (!connection.IsConnected && connection.GetEndPoints() is [var first, ..])
            {
                connection.GetServer(first);
            }

            return false;
        }
        catch (Exception error) when (error is ObjectDisposedException or ArgumentException or NotSupportedException)
        {
            return error is not NotSupportedException;
        }
    }

    /// <summary>The application's function runs on the thread pool, because it may block while it connects.</summary>
    /// <exception cref="IOException">The connection is disposed, and has no usable replacement.</exception>
    public Task<IConnectionMultiplexer> GetAsync() =>
        IsDisposed(Current) ? BackgroundWork.Detach(() => Task.Run(Replace)) : Task.FromResult(Current);

    private IConnectionMultiplexer Replace()
    {
        var next = resolve();
        if (next is null || IsDisposed(next))
        {
            throw new IOException("the application has disposed of its connection, and has not supplied a new one");
        }

        return _current = next.GetDatabase().Database == _current.GetDatabase().Database
            ? next
            : throw new IOException("the application's new connection uses another database than its leases are in");
    }
}
