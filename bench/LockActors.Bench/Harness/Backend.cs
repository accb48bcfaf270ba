using LockActors.Bench.Processes;
using LockActors.Bench.Systems;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>The servers of one system: its Redis, and its silos or etcd. Systems share none of them, so the keys that
/// one leaves behind do not slow down another.</summary>
internal sealed class Backend : IAsyncDisposable
{
    private readonly List<LockServer> _silos = [];
    private RedisServer? _redis;
    private RedisServer? _replica;
    private RedisServer[] _moreMasters = [];
    private RedisCluster? _redisCluster;
    private RedisServer? _membership;
    private DelayingProxy[] _proxies = [];
    private EtcdServer? _etcd;

    /// <summary>Seconds of processor time of the silos or of etcd.</summary>
    public double ServerCpu => _etcd?.Process.Cpu ?? _silos.Sum(static silo => silo.Process.Cpu);

    public IReadOnlyList<RedisServer> Shards =>
        _redisCluster?.Servers ?? (_redis is null ? [] : [_redis, .. _moreMasters]);

    private IEnumerable<string> Addresses => _proxies.Length > 0
        ? _proxies.Select(static proxy => proxy.EndPoint)
        : Shards.Select(static server => server.EndPoint);

    private string RedisAddress => Addresses.FirstOrDefault("");

    /// <summary>Starts the servers and waits until they are ready. Dispose this object after a failure too.</summary>
    public async Task StartAsync(Contender contender, ServerProgram program, CancellationToken cancellationToken)
    {
        if (contender.Kind == Kind.Etcd)
        {
            _etcd = new EtcdServer();
            await _etcd.WaitUntilReadyAsync(cancellationToken);
            return;
        }

        _redis = contender.Shards == 1 ? await RedisServer.StartAsync(contender.Redis) : null;
        _moreMasters = contender.UsesRedlock ? [await RedisServer.StartAsync(), await RedisServer.StartAsync()] : [];
        _redisCluster = contender.Shards > 1 ? await RedisCluster.StartAsync(contender.Shards) : null;
        _proxies = contender.RedisDelay > TimeSpan.Zero
            ? [.. Shards.Select(server => new DelayingProxy(server.EndPoint, contender.RedisDelay))]
            : [];
        _membership = contender.Silos > 1 ? await RedisServer.StartAsync() : null;
        var build = contender.Release is { } release ? program with { Command = ["dotnet", release.Server] } : program;

        // One at a time: silos that start together on few cores miss each other's probes.
        while (_silos.Count < contender.Silos)
        {
            _silos.Add(new LockServer(build, RedisAddress, _membership?.EndPoint));
            await _silos[^1].WaitUntilReadyAsync(cancellationToken);
        }
    }

    /// <summary>Starts a replica of the single Redis, and waits until it follows it.</summary>
    public async Task AddReplicaAsync()
    {
        await _redis!.AskAsync("CONFIG SET repl-diskless-sync-delay 0");
        _replica = await RedisServer.StartAsync();
        await _replica.AskAsync($"REPLICAOF {_redis.EndPoint.Replace(':', ' ')}");
        await Poll.UntilAsync(
            async () => (await _replica.AskAsync("INFO replication")).Contains("status:up", StringComparison.Ordinal),
            "the replica follows its master",
            ChildProcess.Patience);
    }

    /// <summary>How a client reaches these servers.</summary>
    public Opening OpeningFor(Kind kind) => new(kind, RedisAddress, kind switch
    {
        Kind.Etcd => [_etcd!.Process.Address.Port],
        Kind.Http => [_silos[0].Process.Address.Port],
        _ => [.. _silos.Select(static silo => silo.GatewayPort)],
    })
    { MoreMasters = [.. Addresses.TakeLast(_moreMasters.Length)] };

    public Task<RedisTotals> ReadRedisAsync() => RedisTotals.ReadAsync(Shards);

    /// <summary>The sums of <see cref="LockServer.ReadMetricsAsync"/> over all silos.</summary>
    public async Task<(double Messages, double Compiling)> ReadMetricsAsync(CancellationToken cancellationToken)
    {
        var all = await Task.WhenAll(_silos.Select(silo => silo.ReadMetricsAsync(cancellationToken)));
        return (all.Sum(static silo => silo.Messages), all.Sum(static silo => silo.Compiling));
    }

    public async ValueTask DisposeAsync()
    {
        _silos.ForEach(static silo => silo.Dispose());
        _etcd?.Dispose();
        Array.ForEach(_proxies, static proxy => proxy.Dispose());
        IAsyncDisposable?[] stores = [_replica, .. _moreMasters, _redis, _redisCluster, _membership];
        foreach (var store in stores.OfType<IAsyncDisposable>())
        {
            await store.DisposeAsync();
        }
    }
}
