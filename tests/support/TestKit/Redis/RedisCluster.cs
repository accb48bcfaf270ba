using System.Globalization;

namespace LockActors.TestKit;

/// <summary>A Redis Cluster, whose masters have equal parts of the slots.</summary>
public sealed partial class RedisCluster : IAsyncDisposable
{
    private const int Slots = 16_384;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly int _masters;
    private readonly RedisServerOptions _options;
    private readonly List<RedisServer> _servers = [];

    /// <summary>Has each server's <c>nodes.conf</c>, so that it is still a member after a restart without data.
    /// </summary>
    private readonly string _folder = Directory.CreateTempSubdirectory("lockactors-cluster-").FullName;

    private RedisCluster(int masters, RedisServerOptions options)
    {
        _masters = masters;
        _options = options with
        {
            ExtraArguments =
                ["--cluster-enabled", "yes", "--repl-diskless-sync-delay", "0", .. options.ExtraArguments],
        };
    }

    /// <summary>The servers: the masters of the start, and the replicas that were added.</summary>
    public IReadOnlyList<RedisServer> Servers => _servers;

    /// <summary>Where to connect: the first server, which knows the other ones.</summary>
    public string ConnectionString => _servers[0].EndPoint;

    /// <summary>Starts a cluster and waits until it answers.</summary>
    /// <param name="masters">How many masters. Default: 3, the fewest that a cluster should have.</param>
    /// <param name="options">How to start each server. Default: as they come.</param>
    public static async Task<RedisCluster> StartAsync(int masters = 3, RedisServerOptions? options = null)
    {
        var cluster = new RedisCluster(masters, options ?? new RedisServerOptions());
        try
        {
            for (var i = 0; i < masters; i++)
            {
                await cluster.AddServerAsync();
                await cluster.AskAsync(i, $"ADDSLOTSRANGE {cluster.FirstSlotOf(i)} {cluster.FirstSlotOf(i + 1) - 1}");
                await cluster.AskAsync(i, $"SET-CONFIG-EPOCH {i + 1}");
            }

            await cluster.UntilAllKnowAllAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Gives a master a replica, and waits until it has the data and clients are told of it.</summary>
    /// <param name="master">The number of the master.</param>
    /// <returns>The number of the replica.</returns>
    public async Task<int> AddReplicaAsync(int master)
    {
        var replica = await AddServerAsync();
        await UntilAllKnowAllAsync();
        await AskAsync(replica, $"REPLICATE {await IdOfAsync(master)}");
        await Poll.UntilAsync(
            async () => (await _servers[replica].AskAsync("INFO replication"))
                .Contains("master_link_status:up", StringComparison.Ordinal),
            "the replica", Patience);

        // Clients ask the master which replicas there are.
        var known = $"{await IdOfAsync(replica)} {_servers[replica].AnnouncedEndPoint}@";
        await Poll.UntilAsync(
            async () => (await AskAsync(master, "NODES")).Split('\n').Any(line =>
                line.StartsWith(known, StringComparison.Ordinal) && line.Contains(" slave ", StringComparison.Ordinal)),
            "the master to know its replica", Patience);
        return replica;
    }

    /// <summary>Kills a master, and makes its replica the master before the cluster has noticed.</summary>
    public async Task FailOverAsync(int master, int replica)
    {
        await _servers[master].KillAsync();
        await AskAsync(replica, "FAILOVER TAKEOVER");
    }

    /// <summary>The number of the master that had the slot of a key at the start.</summary>
    public async Task<int> OwnerOfAsync(string key)
    {
        var slot = int.Parse(await SlotOfAsync(key), CultureInfo.InvariantCulture);
        return Enumerable.Range(0, _masters).Last(master => FirstSlotOf(master) <= slot);
    }

    /// <summary>Writes foreign keys to a slot of each master, before any failover or move.</summary>
    public Task<ForeignKeys[]> SeedForeignKeysAsync() => Task.WhenAll(Enumerable.Range(0, _masters).Select(
        async master =>
        {
            var tag = 0;
            while (await OwnerOfAsync($"{tag}") != master)
            {
                tag++;
            }

            return await ForeignKeys.SeedAsync(_servers[master], hashTag: $"{tag}");
        }));

    /// <summary>Begins to move the slot of a key: from now on it is on both masters.</summary>
    public async Task BeginMoveAsync(string key, int from, int to)
    {
        var slot = await SlotOfAsync(key);
        await AskAsync(to, $"SETSLOT {slot} IMPORTING {await IdOfAsync(from)}");
        await AskAsync(from, $"SETSLOT {slot} MIGRATING {await IdOfAsync(to)}");
    }

    /// <summary>Moves a key while its slot is being moved.</summary>
    public Task MoveKeyAsync(string key, int from, int to) => _servers[from].AskAsync(
        $"MIGRATE 127.0.0.1 {_servers[to].Port} {key} 0 {Patience.TotalMilliseconds:0}");

    /// <summary>Moves the slot of a key with all its keys, one by one.</summary>
    public async Task MoveSlotAsync(string key, int from, int to)
    {
        await BeginMoveAsync(key, from, to);
        var first = $"redis.call('CLUSTER', 'GETKEYSINSLOT', '{await SlotOfAsync(key)}', '1')[1] or ''";
        while (await _servers[from].AskAsync($"EVAL \"return {first}\" 0") is { Length: > 0 } name)
        {
            await MoveKeyAsync(name, from, to);
        }

        await EndMoveAsync(key, from, to);
    }

    /// <summary>The keys of a master that match a pattern of <c>KEYS</c>, in order.</summary>
    public async Task<string[]> KeysAsync(int master, string pattern)
    {
        var keys = await _servers[master].AskAsync(
            $"EVAL \"return table.concat(redis.call('KEYS', ARGV[1]), ' ')\" 0 {pattern}");
        return [.. keys.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }

    /// <summary>Ends the move of the slot of a key, whose keys have been moved.</summary>
    public async Task EndMoveAsync(string key, int from, int to)
    {
        var (slot, id) = (await SlotOfAsync(key), await IdOfAsync(to));
        await AskAsync(to, $"SETSLOT {slot} NODE {id}");
        await AskAsync(from, $"SETSLOT {slot} NODE {id}");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }

        await Folders.DeleteAsync(_folder);
    }

    private int FirstSlotOf(int master) => Slots * master / _masters;

    private Task<string> SlotOfAsync(string key) => AskAsync(0, $"KEYSLOT {key}");

    private async Task<int> AddServerAsync()
    {
        string[] file = ["--cluster-config-file", Path.Combine(_folder, $"nodes{_servers.Count}.conf")];
        _servers.Add(await RedisServer.StartAsync(
            _options with { ExtraArguments = [.. _options.ExtraArguments, .. file] }));
        return _servers.Count - 1;
    }

    private async Task UntilAllKnowAllAsync()
    {
        for (var i = 1; i < _servers.Count; i++)
        {
            await AskAsync(0, $"MEET 127.0.0.1 {_servers[i].Port}");
        }

        for (var i = 0; i < _servers.Count; i++)
        {
            await Poll.UntilAsync(() => KnowsAllAsync(i), $"server {i} of the cluster", Patience);
        }
    }

    private async Task<bool> KnowsAllAsync(int server)
    {
        var info = await AskAsync(server, "INFO");
        return info.Contains("cluster_state:ok", StringComparison.Ordinal)
            && info.Contains($"cluster_known_nodes:{_servers.Count}\r", StringComparison.Ordinal);
    }

    private Task<string> IdOfAsync(int server) => AskAsync(server, "MYID");

    private Task<string> AskAsync(int server, string command) => _servers[server].AskAsync($"CLUSTER {command}");
}
