using System.Security.Cryptography;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Where other processes tell this one that they want a lock whose lease may be idle here. Processes that have
/// the same address hear each other's recalls, which does no harm.</summary>
/// <param name="prefix">What the names of all locks begin with.</param>
/// <param name="time">The clocks.</param>
internal sealed class RecallChannel(string prefix, TimeProvider time)
{
    /// <summary>The first try fails while the connection for messages is being made. An access rule may forbid every
    /// one.</summary>
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private IConnectionMultiplexer? _connection;
    private Task _listening = Task.CompletedTask;
    private TimeSpan _retryAt;
    private TimeSpan _retry;

    public event Action<LockKey>? Wanted;

    public ushort Address { get; } = (ushort)RandomNumberGenerator.GetInt32(1 << 16);

    /// <summary>Subscribes, unless that was done. True once Redis has confirmed it.</summary>
    public bool Listen(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (_connection != connection || (_listening.IsFaulted && _retryAt <= time.Monotonic()))
            {
                _retry = _connection != connection ? FirstRetry : _retry < LongestRetry ? 2 * _retry : _retry;
                _connection = connection;
                _retryAt = time.Monotonic() + _retry;
                _listening = BackgroundWork.Detach(() => Task.Run(() => SubscribeAsync(connection)));
                BackgroundWork.Watch(_listening, static _ => { });
            }

            return _listening.IsCompletedSuccessfully;
        }
    }

    /// <summary>The connection may be the application's, and outlive this.</summary>
    public void Close()
    {
        if (_connection is { } connection)
        {
            BackgroundWork.Run(
                () => connection.GetSubscriber().UnsubscribeAsync(ChannelOf(connection), OnMessage), static _ => { });
        }
    }

    private async Task SubscribeAsync(IConnectionMultiplexer connection)
    {
        // The client library keeps the handler of a try that failed.
        var subscriber = connection.GetSubscriber();
        var channel = ChannelOf(connection);
        await subscriber.UnsubscribeAsync(channel, OnMessage).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await subscriber.SubscribeAsync(channel, OnMessage).ConfigureAwait(false);
    }

    private RedisChannel ChannelOf(IConnectionMultiplexer connection) =>
        RedisChannel.KeySpaceSingleKey($"{prefix}~{Address}", connection.GetDatabase().Database);

    private void OnMessage(RedisChannel channel, RedisValue message)
    {
        if (LockKey.TryParse(message, out var key, out _))
        {
            Wanted?.Invoke(key);
        }
    }
}
