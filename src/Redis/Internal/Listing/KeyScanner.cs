using System.Text;
using LockActors.Actors;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Finds the keys of locks on a Redis with <c>SCAN</c>.</summary>
/// <remarks>The client library's <c>KeysAsync</c> is not used: it falls back to <c>KEYS</c>, which blocks Redis, when
/// it does not know the server's version.</remarks>
internal sealed class KeyScanner(string keyPrefix, TimeSpan timeout, TimeProvider time)
{
    /// <summary>How many keys one command examines. Locks wait while it runs, for about 0.2 ms.</summary>
    private const int KeysPerCommand = 200;

    /// <summary>A scan of one server is costly if it needs more commands than this, so beyond about 10,000 keys.
    /// </summary>
    private const int CheapCommands = 50;

    /// <summary>Adds the keys of one master, or of every shard of its cluster.</summary>
    /// <returns>Why keys are missing; null if none is.</returns>
    public async Task<string?> ScanAsync(RedisMaster master, string prefix, KeyScan scan)
    {
        var pattern = PatternOf(keyPrefix + RedisKeys.Escape(prefix));
        var problems = new List<string>();
        try
        {
            var connection = await master.ConnectAsync().WaitAsync(master.TimeFor(timeout), time).ConfigureAwait(false);
            var database = connection.GetDatabase().Database;
            var servers = MastersOf(connection);
            foreach (var server in servers)
            {
                try
                {
                    await ScanAsync(server, database, pattern, master.TimeFor(timeout), scan).ConfigureAwait(false);
                }
                catch (Exception error) when (servers.Length > 1 && RedisMaster.IsFailure(error))
                {
                    problems.Add($"the shard {server.EndPoint}: {CauseOf(master, error)}");
                }
            }
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            problems.Add($"{master.Name}: {CauseOf(master, error)}");
        }

        return problems.Count == 0 ? null : string.Join("; ", problems);
    }

    /// <summary>The servers that hold keys. A shard that is down is included, so that it is reported.</summary>
    private static IServer[] MastersOf(IConnectionMultiplexer connection)
    {
        var servers = connection.GetServers();
        var cluster = servers.Where(static server => server.IsConnected)
            .Select(static server => server.ClusterConfiguration)
            .FirstOrDefault(static configuration => configuration is not null);

        // The client library computes no hash slots for a lone cluster node that does not know its own address.
        if (cluster is not null && connection.GetHashSlot("any") >= 0)
        {
            return
            [
                .. cluster.Nodes
                    .Where(static node => node is { IsReplica: false, Slots.Count: > 0, EndPoint: not null })
                    .Select(node => connection.GetServer(node.EndPoint!)),
            ];
        }

        return [Array.Find(servers, static server => server is { IsConnected: true, IsReplica: false }) ?? servers[0]];
    }

    /// <summary>Matches the names that begin with a text. The keys beside a lock begin with a brace, and no lock does.
    /// </summary>
    private static string PatternOf(string beginning)
    {
        var pattern = new StringBuilder();
        foreach (var letter in beginning)
        {
            pattern.Append(letter is '*' or '?' or '[' or ']' or '\\' ? "\\" : "").Append(letter);
        }

        return beginning.Length == 0 ? "[^{]*" : $"{pattern}*";
    }

    private async Task ScanAsync(IServer server, int database, string pattern, TimeSpan limit, KeyScan scan)
    {
        var cursor = "0";
        var commands = 0;
        do
        {
            var reply = await server.ExecuteAsync(database, "SCAN", [cursor, "MATCH", pattern, "COUNT", KeysPerCommand])
                .WaitAsync(limit, time).ConfigureAwait(false);
            if (reply.Length != 2 || reply[0].Length >= 0 || reply[1].Length < 0)
            {
                throw new IOException("its reply to SCAN cannot be read");
            }

            cursor = (string?)reply[0];
            commands++;

            // The masters of a quorum are scanned at the same time.
            lock (scan)
            {
                scan.IsCostly |= commands > CheapCommands;
                foreach (var name in (string?[]?)reply[1] ?? [])
                {
                    if (RedisKeys.KeyOf(name ?? "", keyPrefix) is { } key)
                    {
                        scan.Add(key);
                    }
                }
            }
        }
        while (cursor is not (null or "0") && !scan.IsFull);
    }

    private string CauseOf(RedisMaster master, Exception error) =>
        error is RedisServerException && ServerErrors.TextOf(error).StartsWith("NOPERM", StringComparison.Ordinal)
            ? "the Redis user may not run SCAN; add +scan to its access rule"
            : master.CauseOf(error, master.TimeFor(timeout));
}
