using System.Security.Cryptography;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The pub/sub channel on which other processes recall the leases that this process caches. Processes with the
/// same address receive each other's recalls, which is harmless.</summary>
internal sealed class RecallChannel(string prefix, TimeProvider time)
{
    /// <summary>The first retry is quick, because subscribing fails while its connection is being opened. Later ones
    /// back off, because an ACL may forbid it.</summary>
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private IConnectionMultiplexer? _connection;
    private Task _listening = Task.CompletedTask;
    private TimeSpan _retryAt;
    private TimeSpan _retry;

    public event Action<LockKey>? Wanted;

    public ushort Address { get; } = (ushort)RandomNumberGenerator.GetInt32(1 << 16);

    /// <summary>Subscribes if necessary, and returns whether Redis has confirmed the subscription.</summary>
    public bool Listen(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (_connection != connection || (_listening.IsFaulted && _retryAt <= time.Monotonic()))
            {
                var doubled = _retry < LongestRetry ? 2 * _retry : _retry;
                _retry = _connection != connection ? FirstRetry : doubled;
                _connection = connection;
                _retryAt = time.Monotonic() + _retry;
                _listening = BackgroundWork.Detach(() => Task.Run(() => SubscribeAsync(connection)));
                BackgroundWork.Watch(_listening, static _ => { });
            }

            return _listening.IsCompletedSuccessfully;
        }
    }

    /// <summary>Unsubscribes, because the connection may belong to the application and stay open.</summary>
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
        // The client library keeps the handler of a failed attempt.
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
