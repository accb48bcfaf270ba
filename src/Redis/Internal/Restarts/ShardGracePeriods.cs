using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Finds the grace period that applies to a lock: the only one of a single Redis, or that of the lock's shard
/// in a Redis Cluster.</summary>
/// <remarks>A shard's marker is in one of its hash slots, so that it is replicated with the shard and found again after
/// a failover. Resharding keeps it as long as that slot stays.</remarks>
internal sealed class ShardGracePeriods
{
    private readonly Func<string, GracePeriod> _create;
    private readonly string _prefix;
    private readonly GracePeriod _single;
    private readonly Lock _gate = new();

    /// <summary>By the slot of their markers.</summary>
    private readonly Dictionary<int, GracePeriod> _shards = [];

    private volatile Layout? _layout;
    private SlotMarks? _tags;

    /// <param name="prefix">What the names of all keys begin with.</param>
    /// <param name="length">The length of a grace period.</param>
    /// <param name="time">The clocks.</param>
    public ShardGracePeriods(string prefix, TimeSpan length, TimeProvider time)
    {
        _prefix = prefix;
        _create = tag => new GracePeriod(RedisKeys.Serving(tag), length, time);
        _single = _create(prefix);
    }

    public bool IsCluster => _layout is not null;

    public IReadOnlyList<GracePeriod> All => _layout?.All ?? [_single];

    /// <summary>The grace period of the server that has a key.</summary>
    public GracePeriod Of(RedisKey key) =>
        _layout is { } layout ? layout.BySlot[layout.Connection.GetHashSlot(key)] : _single;

    /// <summary>Takes over what the client library knows of a cluster's shards. Does nothing for a single Redis.
    /// </summary>
    public void Update(IConnectionMultiplexer connection)
    {
        var cluster = connection.GetServers()
            .FirstOrDefault(static server => server is { IsConnected: true, ClusterConfiguration: not null })
            ?.ClusterConfiguration;
        lock (_gate)
        {
            if (cluster is not null && cluster != _layout?.Source && RedisMaster.IsCluster(connection))
            {
                _layout = Arrange(connection, cluster) ?? _layout;
            }
        }
    }

    private Layout? Arrange(IConnectionMultiplexer connection, ClusterConfiguration cluster)
    {
        var masters = cluster.Nodes.Where(static node => !node.IsReplica && node.Slots.Count > 0).ToArray();
        if (masters.Length == 0)
        {
            return null;
        }

        var all = Array.ConvertAll(masters, PeriodOf);
        var bySlot = new GracePeriod[SlotMarks.Slots];

        // Redis refuses the keys of a slot that has no master, whichever grace period admits them.
        Array.Fill(bySlot, all[0]);
        foreach (var (at, master) in masters.Index())
        {
            foreach (var range in master.Slots)
            {
                bySlot.AsSpan(range.From..(range.To + 1)).Fill(all[at]);
            }
        }

        foreach (var slot in _shards.Keys.Where(slot => !all.Contains(_shards[slot])).ToArray())
        {
            _shards.Remove(slot);
        }

        return new Layout(connection, cluster, all, bySlot);
    }

    /// <summary>A new shard gets its marker in its highest slot, because <c>redis-cli</c> moves the lowest first.
    /// </summary>
    private GracePeriod PeriodOf(ClusterNode master)
    {
        foreach (var (slot, known) in _shards)
        {
            if (master.Slots.Any(range => range.From <= slot && slot <= range.To))
            {
                return known;
            }
        }

        var highest = master.Slots.Max(static range => range.To);
        _tags ??= new SlotMarks(_prefix);
        return _shards[highest] = _create(_tags.TagOf(highest));
    }

    private sealed record Layout(
        IConnectionMultiplexer Connection, ClusterConfiguration Source, GracePeriod[] All, GracePeriod[] BySlot);
}
