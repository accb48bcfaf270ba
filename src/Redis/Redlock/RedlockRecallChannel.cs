using LockActors.Actors;

namespace LockActors.Redis.Redlock;

/// <summary>Sends and receives the recalls of cached leases. Each goes through all masters, because two processes may
/// reach different ones.</summary>
internal sealed class RedlockRecallChannel : ILeaseRecallChannel
{
    private readonly RedisMaster[] _masters;
    private readonly RecallChannel[] _channels;
    private readonly RedisCommands _commands;
    private readonly RedisLeaseOptions _options;

    public RedlockRecallChannel(
        RedisMaster[] masters, ushort address, RedisCommands commands, RedisLeaseOptions options, TimeProvider time)
    {
        _masters = masters;
        _commands = commands;
        _options = options;
        Address = address;
        _channels = [.. masters.Select(_ => new RecallChannel(options.KeyPrefix, address, time))];
        Array.ForEach(_channels, channel => channel.Wanted += key => Wanted?.Invoke(key));
    }

    public event Action<LockKey>? Wanted;

    public ushort Address { get; }

    /// <summary>Subscribes on every connected master, if a lease may be cached.</summary>
    public void ListenFor(CacheTag lease)
    {
        if (!lease.MayBeIdle)
        {
            return;
        }

        foreach (var (master, channel) in _masters.Zip(_channels))
        {
            if (master.Link.Connection is { } connection)
            {
                channel.Listen(connection);
            }
        }
    }

    /// <summary>Asks the process that may cache a lease to return it. A lost message is sent again at the next poll.
    /// </summary>
    public void Recall(LockKey key, CacheTag lease)
    {
        if (!lease.MayBeIdle)
        {
            return;
        }

        foreach (var master in _masters)
        {
            if (master.Link.Connection is { IsConnected: true } connection)
            {
                var channel = ChannelListener.PrefixOfNames(_options.KeyPrefix, connection.GetDatabase().Database);
                var recall = master.RunAsync(_commands.Recall(key, lease, channel), _options.NodeTimeout);
                BackgroundWork.Watch(recall.AsTask(), static _ => { });
            }
        }
    }

    /// <inheritdoc cref="RecallChannel.Close"/>
    public void Close() => Array.ForEach(_channels, static channel => channel.Close());
}
