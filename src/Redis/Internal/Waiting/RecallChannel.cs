using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The pub/sub channel on which other processes recall the leases that this process caches. Processes with the
/// same address receive each other's recalls, which is harmless.</summary>
internal sealed class RecallChannel
{
    private readonly ChannelListener _listener;

    public RecallChannel(string prefix, ushort address, TimeProvider time)
    {
        Address = address;
        _listener = new ChannelListener($"{prefix}~{address}", OnMessage, time);
    }

    public event Action<LockKey>? Wanted;

    public ushort Address { get; }

    /// <summary>Subscribes if necessary, and returns whether the subscription is active.</summary>
    public bool Listen(IConnectionMultiplexer connection) => _listener.Listen(connection) is { IsActive: true };

    /// <summary>Ends the recalls for good.</summary>
    public void Close() => _listener.Close();

    private void OnMessage(RedisChannel channel, RedisValue message)
    {
        if (LockKey.TryParse(message, out var key, out _))
        {
            Wanted?.Invoke(key);
        }
    }
}
