using System.Globalization;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Keeps a store subscribed to one of its channels until the store is disposed. It subscribes on first use,
/// and again if the connection has been replaced or the subscription has failed.</summary>
/// <param name="name">The name of the channel within the keyspace of the connection's database. It is a keyspace
/// channel, because the application's connection may add a prefix to other channel names.</param>
internal sealed class ChannelListener(string name, Action<RedisChannel, RedisValue> handler, TimeProvider time)
{
    /// <summary>The first retry is quick, because subscribing fails while its connection is being opened. Later ones
    /// back off, because an ACL may forbid it.</summary>
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private volatile ChannelSubscription? _subscription;
    private bool _isClosed;
    private TimeSpan _retryAt;
    private TimeSpan _retry;

    /// <summary>The full name of a process's channel, up to its ticket or address, which a script appends.</summary>
    public static RedisValue PrefixOfNames(string keyPrefix, int database) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"__keyspace@{database}__:{keyPrefix}~"));

    /// <summary>Whether the subscription is active on a connection.</summary>
    public bool IsListeningOn(IConnectionMultiplexer? connection) =>
        _subscription is { IsActive: true } active && active.Connection == connection;

    /// <summary>Subscribes if necessary.</summary>
    /// <returns>The subscription, or null after <see cref="Close"/>.</returns>
    public ChannelSubscription? Listen(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return null;
            }

            if (_subscription?.Connection != connection)
            {
                Subscribe(connection, FirstRetry);
            }
            else if (_subscription.HasFailed && _retryAt <= time.Monotonic())
            {
                Subscribe(connection, _retry < LongestRetry ? 2 * _retry : _retry);
            }

            return _subscription;
        }
    }

    /// <summary>Unsubscribes for good.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            _subscription?.Dispose();
            _subscription = null;
        }
    }

    private void Subscribe(IConnectionMultiplexer connection, TimeSpan retry)
    {
        _retry = retry;
        _retryAt = time.Monotonic() + retry;

        // The old subscription ends last, because the client library may have restored it after its failure.
        using var previous = _subscription;
        var channel = RedisChannel.KeySpaceSingleKey(name, connection.GetDatabase().Database);
        _subscription = new ChannelSubscription(connection, channel, handler);
    }
}
