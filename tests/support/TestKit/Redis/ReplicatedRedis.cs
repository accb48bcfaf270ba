using System.Globalization;
using System.Text.RegularExpressions;

namespace LockActors.TestKit;

/// <summary>Two redis-servers, a master and its replica, and the failover from one to the other. Sentinel is not there:
/// a test says when.</summary>
public sealed partial class ReplicatedRedis : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly RedisServer[] _servers;
    private readonly ReplicationPath[] _paths;
    private int _master;

    private ReplicatedRedis(RedisServer[] servers)
    {
        _servers = servers;
        _paths = [.. servers.Select(ReplicationPath.To)];
    }

    /// <summary>The server that takes writes, or that took them until it was killed.</summary>
    public RedisServer Master => _servers[_master];

    /// <summary>The other one.</summary>
    public RedisServer Replica => _servers[1 - _master];

    /// <summary>The way of the writes from the master to the replica. Each direction has its own.</summary>
    public ReplicationPath Path => _paths[_master];

    /// <summary>The beginning of a connection string that names both, in the same order always.</summary>
    public string EndPoints => string.Join(',', _servers.Select(static server => server.EndPoint));

    /// <summary>Starts both, and waits until the replica follows.</summary>
    /// <param name="lag">How long each write is on its way to the replica. Default: no longer than it is.</param>
    /// <param name="options">How to start both. Default: as they come.</param>
    public static async Task<ReplicatedRedis> StartAsync(TimeSpan lag = default, RedisServerOptions? options = null)
    {
        // Redis would wait 5 s for further replicas before it sends the first one its data.
        options ??= new RedisServerOptions();
        options = options with { ExtraArguments = ["--repl-diskless-sync-delay", "0", .. options.ExtraArguments] };
        var redis = new ReplicatedRedis(
            await Task.WhenAll(RedisServer.StartAsync(options), RedisServer.StartAsync(options)));
        Array.ForEach(redis._paths, path => path.Lag = lag);
        await redis.Replica.AskAsync($"REPLICAOF {redis.Path.EndPoint.Replace(':', ' ')}");
        await redis.UntilCaughtUpAsync();
        return redis;
    }

    /// <summary>Kills the master and makes the replica the new one, without the writes that did not reach it. A path
    /// that was cut is mended for later.</summary>
    /// <param name="first">A command that the new master runs before those of any client. Default: none.</param>
    public async Task FailOverAsync(string first = "")
    {
        await Master.KillAsync();
        await Replica.AskAsync($"REPLICAOF NO ONE\r\n{first}");
        Path.Mend();
        _master = 1 - _master;
    }

    /// <summary>The two change places, as for maintenance. The old master keeps its connections.</summary>
    public async Task SwitchOverAsync()
    {
        _master = 1 - _master;
        await Replica.AskAsync($"REPLICAOF {Path.EndPoint.Replace(':', ' ')}");
        await Master.AskAsync("REPLICAOF NO ONE");
    }

    /// <summary>Starts the old master again, without its data, as the replica of the new one. It never is a master
    /// meanwhile, which clients would write to.</summary>
    public async Task RestartReplicaAsync()
    {
        await Replica.RestartAsync(keepData: false, ["--replicaof", .. Path.EndPoint.Split(':')]);
        await UntilCaughtUpAsync();
    }

    /// <summary>Waits until the replica has all that the master has written so far.</summary>
    public async Task UntilCaughtUpAsync()
    {
        var written = OffsetIn(await Master.AskAsync("INFO replication"), "master_repl_offset");
        await Poll.UntilAsync(
            async () =>
            {
                var info = await Replica.AskAsync("INFO replication");
                return info.Contains("master_link_status:up", StringComparison.Ordinal)
                    && OffsetIn(info, "slave_repl_offset") >= written;
            },
            "the replica",
            Patience);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var path in _paths)
        {
            await path.DisposeAsync();
        }

        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private static long OffsetIn(string info, string name) => long.Parse(
        Field().Matches(info).Single(match => match.Groups[1].Value == name).Groups[2].Value,
        CultureInfo.InvariantCulture);

    [GeneratedRegex("^([a-z_]+_offset):([0-9]+)", RegexOptions.Multiline)]
    private static partial Regex Field();
}
