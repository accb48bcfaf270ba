using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reads the <see cref="ServerFacts"/> of a master, with one script for each shard.</summary>
internal sealed class ServerFactsReader(MasterLink link, RedisLeaseOptions options)
{
    private SlotHighWaterMarks Tags => field ??= new(options.KeyPrefix);

    /// <summary>The servers behind a connection, each with a hash tag that leads to it.</summary>
    public IReadOnlyList<(string Name, string Tag)> ShardsOf(IConnectionMultiplexer connection)
    {
        var nodes = connection.GetServers()
            .FirstOrDefault(static server => server is { IsConnected: true, ClusterConfiguration: not null })
            ?.ClusterConfiguration?.Nodes ?? [];
        (string, string)[] shards =
        [
            .. nodes.Where(static node => node is { IsReplica: false, Slots.Count: > 0, EndPoint: not null })
                .OrderBy(static node => node.Slots[0].From)
                .Select(node => (EndPointCollection.ToString(node.EndPoint), Tags.TagOf(node.Slots[^1].To))),
        ];
        return shards.Length > 0 ? shards : [(link.Source.Name, options.KeyPrefix)];
    }

    public async Task<ServerFacts> ReadAsync(IConnectionMultiplexer connection, string name, string tag)
    {
        if (await RunAsync(connection, name, [RedisKeys.Check(tag)]).ConfigureAwait(false) is { } facts)
        {
            return facts;
        }

        // The user may not run scripts, or may not name the key. A script without a key shows which, but a
        // proxy takes none.
        string[]? denied = MasterLink.NeedsKey(connection) ? null : [AclRequirement.Eval];
        return await RunAsync(connection, name, []).ConfigureAwait(false) is { } keyless
            ? keyless with { Denied = [AclRequirement.AuxiliaryKeys] }
            : new ServerFacts(name, new ServerInfo("")) { Denied = denied };
    }

    /// <summary>Some servers answer <c>INFO</c> only outside scripts. A proxy might close the connection instead, and
    /// a cluster might ask another shard.</summary>
    private static async Task<string> ReadInfoDirectlyAsync(IConnectionMultiplexer connection)
    {
        try
        {
            return connection.GetServers().All(static server => server.ServerType == ServerType.Standalone)
                ? $"{await connection.GetDatabase().ExecuteAsync("INFO").ConfigureAwait(false)}"
                : "";
        }
        catch (Exception error) when (error is RedisServerException or RedisCommandException)
        {
            return "";
        }
    }

    /// <returns>Null if the user's ACL forbids the call.</returns>
    private async Task<ServerFacts?> RunAsync(IConnectionMultiplexer connection, string name, RedisKey[] keys)
    {
        RedisValue[] values =
        [
            $"{options.KeyPrefix}{LockKey.HealthProbe}",
            $"__keyspace@{connection.GetDatabase().Database}__:{options.KeyPrefix}~",
            .. AclRequirement.Of(options, MasterLink.IsCluster(connection), connection.GetDatabase().Database != 0)
                .Where(static need => need.IsCommand).Select(static need => need.Test),
            RedisValue.Null,
        ];
        RedisResult reply;
        try
        {
            reply = await link.EvaluateAsync(connection, ServerScripts.Check, values, keys).ConfigureAwait(false);
        }
        catch (RedisServerException error) when (error.Message.StartsWith("NOPERM", StringComparison.Ordinal))
        {
            return null;
        }

        var denied = reply.Length > 2 && !reply[2].IsNull ? (string[])reply[2]! : null;
        var info = $"{reply[0]}";
        if (info.Length == 0 && denied?.Contains("INFO") != true)
        {
            info = await ReadInfoDirectlyAsync(connection).ConfigureAwait(false);
        }

        return new ServerFacts(name, new ServerInfo(info))
        {
            WriteError = RedisErrorParser.TextOf(RedisErrorParser.Of(reply[1])),
            Denied = denied,
        };
    }
}
