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
    private ChannelSubscription? _subscription;
    private bool _isClosed;
    private TimeSpan _retryAt;
    private TimeSpan _retry;

    public event Action<LockKey>? Wanted;

    public ushort Address { get; } = (ushort)RandomNumberGenerator.GetInt32(1 << 16);

    /// <summary>Subscribes if necessary, and returns whether Redis has confirmed the subscription.</summary>
    public bool Listen(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            if (_subscription?.Connection != connection
                || (_subscription.Confirmation.IsFaulted && _retryAt <= time.Monotonic()))
            {
                var doubled = _retry < LongestRetry ? 2 * _retry : _retry;
                _retry = _subscription?.Connection != connection ? FirstRetry : doubled;
                _retryAt = time.Monotonic() + _retry;
                using var previous = _subscription;
                _subscription = new ChannelSubscription(connection, ChannelOf(connection), OnMessage);
            }

            return _subscription.Confirmation.IsCompletedSuccessfully;
        }
    }

    /// <summary>Ends the recalls for good.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            _subscription?.Dispose();
            _subscription = null;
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
