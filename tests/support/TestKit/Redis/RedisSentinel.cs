using System.Net;
using StackExchange.Redis;

namespace LockActors.TestKit;

/// <summary>A Redis master with a replica, and a Sentinel that makes the replica the master when the master is
/// gone.</summary>
public sealed class RedisSentinel : IAsyncDisposable
{
    /// <summary>What Sentinel calls the master.</summary>
    public const string Service = "mymaster";

    /// <summary>No master is declared dead because the machine stands still for a while.</summary>
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UsualPublishPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly List<RedisServer> _servers = [];
    private ConnectionMultiplexer? _connection;

    private RedisSentinel()
    {
    }

    /// <summary>The master at the start.</summary>
    public RedisServer First => _servers[0];

    /// <summary>Its replica at the start.</summary>
    public RedisServer Second => _servers[1];

    /// <summary>The Sentinel.</summary>
    public RedisServer Sentinel => _servers[2];

    /// <summary>Where the master is asked for: <c>127.0.0.1:port,serviceName=mymaster</c>.</summary>
    public string ConnectionString => $"{Sentinel.EndPoint},serviceName={Service}";

    /// <summary>Starts all three, and waits until the replica can take over.</summary>
    /// <param name="options">How to start the master and its replica. Default: as they come.</param>
    /// <param name="lines">Further lines of the Sentinel's configuration, which begin with its verb and the service:
    /// <c>auth-pass mymaster PASSWORD</c>. Default: none.</param>
    public static async Task<RedisSentinel> StartAsync(RedisServerOptions? options = null, params string[] lines)
    {
        var (all, own) = (new RedisSentinel(), options ?? new RedisServerOptions());
        try
        {
            own = own with { ExtraArguments = ["--repl-diskless-sync-delay", "0", .. own.ExtraArguments] };
            all._servers.Add(await RedisServer.StartAsync(own));
            all._servers.Add(await RedisServer.StartAsync(own with
            {
                ExtraArguments = [.. own.ExtraArguments, "--replicaof", "127.0.0.1", $"{all.First.AnnouncedPort}"],
            }));
            string[] words =
            [
                $"monitor {Service} 127.0.0.1 {all.First.AnnouncedPort} 1",
                $"down-after-milliseconds {Service} {Never.TotalMilliseconds:0}",
                $"known-replica {Service} 127.0.0.1 {all.Second.AnnouncedPort}",
                .. lines,
            ];
            all._servers.Add(await RedisServer.StartAsync(new RedisServerOptions
            {
                ConfigurationFile = string.Concat(words.Select(static line => $"sentinel {line}\n")),
                ExtraArguments = ["--sentinel"],
            }));
            await all.ConnectAsync();
            return all;
        }
        catch
        {
            await all.DisposeAsync();
            throw;
        }
    }

    /// <summary>Kills the master, and has Sentinel make the other server the master. That a master is gone Sentinel
    /// would see by itself, but on a busy machine it takes the replica for gone as well.</summary>
    public async Task FailOverAsync()
    {
        var master = await MasterAsync();
        await master.KillAsync();
        await Poll.UntilAsync(IsFollowedAsync, "another master", Patience);

        async Task<bool> IsFollowedAsync()
        {
            if (await MasterAsync() != master)
            {
                return true;
            }

            try
            {
                await Sentinel.AskAsync($"SENTINEL FAILOVER {Service}");
            }
            catch (InvalidOperationException)
            {
                // It is under way, or the replica has not been heard of lately.
            }

            return false;
        }
    }

    /// <summary>The server that is the master, as Sentinel knows it.</summary>
    public async Task<RedisServer> MasterAsync()
    {
        var address = (IPEndPoint)(await Ask.SentinelGetMasterAddressByNameAsync(Service))!;
        return _servers.Single(server => server.AnnouncedPort == address.Port);
    }

    /// <summary>Starts a master that was killed again, without its data. Has Sentinel make it a replica, and waits
    /// until it can take over. By itself Sentinel does so some 10 s later.</summary>
    /// <param name="meanwhile">What is done again and again until then. Default: nothing.</param>
    public async Task UntilReplicatedAsync(Func<Task>? meanwhile = null)
    {
        if (_servers.Find(static server => !server.IsRunning) is { } dead)
        {
            await dead.RestartAsync(keepData: false);
        }

        await SetPublishPeriodAsync(Soon);
        await Poll.UntilAsync(IsReplicatedAsync, "a replica that can take over", Patience);
        await SetPublishPeriodAsync(UsualPublishPeriod);

        async Task<bool> IsReplicatedAsync()
        {
            await (meanwhile?.Invoke() ?? Task.CompletedTask);
            var isKnown = (await Ask.SentinelReplicasAsync(Service)).Any(
                static replica => replica.Contains(new("master-link-status", "ok")));

            // Sentinel may report the state from before the restart, and would then promote an empty server.
            var master = await MasterAsync();
            return isKnown && (await _servers.First(server => server != master).AskAsync("INFO replication"))
                .Contains("master_link_status:up", StringComparison.Ordinal);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _connection?.Dispose();
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private IServer Ask => _connection!.GetServers()[0];

    private async Task ConnectAsync()
    {
        _connection = await ConnectionMultiplexer.SentinelConnectAsync($"{Sentinel.EndPoint},{PatientRedis.Words}");
        await Sentinel.AskAsync($"SENTINEL DEBUG info-period 500 tilt-trigger {Patience.TotalMilliseconds:0}");
        await UntilReplicatedAsync();
    }

    /// <summary>An old master is left alone for four times as long.</summary>
    private Task SetPublishPeriodAsync(TimeSpan time) =>
        Sentinel.AskAsync($"SENTINEL DEBUG publish-period {time.TotalMilliseconds:0}");
}
