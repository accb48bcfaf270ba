using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Subscribes to the deletion or expiry of a key that a third-party client holds. Redis sends these events
/// only if <c>notify-keyspace-events</c> includes <c>K</c> with <c>g</c> and <c>x</c> (or <c>A</c>).</summary>
internal sealed class KeyWatch : IDisposable
{
    private readonly IConnectionMultiplexer _connection;
    private readonly RedisChannel _channel;
    private readonly Action<RedisChannel, RedisValue> _handler;

    private KeyWatch(IConnectionMultiplexer connection, RedisChannel channel, Action onFreed)
    {
        _connection = connection;
        _channel = channel;
        _handler = (_, what) =>
        {
            if (what == "del" || what == "expired" || what == "evicted")
            {
                onFreed();
            }
        };
    }

    public static KeyWatch? Begin(RedisMaster master, string name, Action onFreed)
    {
        if (master.Link.Connection is not { IsConnected: true } connection)
        {
            return null;
        }

        // A keyspace channel, because the application's connection may add a prefix to other channel names.
        var channel = RedisChannel.KeySpaceSingleKey(name, connection.GetDatabase().Database);
        var watch = new KeyWatch(connection, channel, onFreed);
        BackgroundWork.Run(() => connection.GetSubscriber().SubscribeAsync(channel, watch._handler), Ignore);
        return watch;
    }

    public void Dispose() =>
        BackgroundWork.Run(() => _connection.GetSubscriber().UnsubscribeAsync(_channel, _handler), Ignore);

    /// <summary>Notifications are only hints, because the actor also polls.</summary>
    private static void Ignore(Exception error)
    {
    }
}
