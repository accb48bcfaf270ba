using System.Security.Cryptography;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Where other processes tell this one that they want a lock whose lease may be idle here. Processes that have
/// the same address hear each other's recalls, which does no harm.</summary>
/// <param name="prefix">What the names of all locks begin with.</param>
/// <param name="time">The clocks.</param>
internal sealed class RecallChannel(string prefix, TimeProvider time)
{
    /// <summary>An access rule may forbid it for good.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private IConnectionMultiplexer? _connection;
    private Task _listening = Task.CompletedTask;
    private TimeSpan _retryAt;

    public event Action<LockKey>? Wanted;

    public ushort Address { get; } = (ushort)RandomNumberGenerator.GetInt32(1 << 16);

    /// <summary>Subscribes, unless that was done. True once Redis has confirmed it.</summary>
    public bool Listen(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (_connection != connection || (_listening.IsFaulted && _retryAt <= time.Monotonic()))
            {
                (_connection, _retryAt) = (connection, time.Monotonic() + Retry);
                _listening = Background.Detach(() => Task.Run(
                    () => connection.GetSubscriber().SubscribeAsync(ChannelOf(connection), OnMessage)));
                Background.Watch(_listening, static _ => { });
            }

            return _listening.IsCompletedSuccessfully;
        }
    }

    /// <summary>The connection may be the application's, and outlive this.</summary>
    public void Close()
    {
        if (_connection is { } connection)
        {
            Background.Run(
                () => connection.GetSubscriber().UnsubscribeAsync(ChannelOf(connection), OnMessage), static _ => { });
        }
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
