using LockActors.Actors;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Finds the keys of locks on a Redis with <c>SCAN</c>.</summary>
/// <remarks>An index of held locks would cost every grant a write in another hash slot, and would miss the locks of
/// third-party clients, and of any other process that does not write it.</remarks>
internal sealed class KeyScanner(string keyPrefix, TimeSpan timeout, TimeProvider time)
{
    /// <summary>Bounds the memory of <see cref="FindLocksAsync"/>.</summary>
    private const int MaxLocks = 1_000_000;

    /// <summary>A scan of one server is costly if it needs more commands than this, so beyond about 10,000 keys.
    /// </summary>
    private const int CheapCommands = 50;

    /// <summary>How many keys one command examines. Locks wait while it runs, for about 1 ms for each thousand.
    /// </summary>
    public int KeysPerCommand { get; init; } = 200;

    /// <summary>Adds the keys of one master, or of every shard of its cluster.</summary>
    /// <returns>Why keys are missing; null if none is.</returns>
    public async Task<string?> ScanAsync(RedisMaster master, string prefix, KeyScan scan) =>
        (await ScanAsync(master, keyPrefix + RedisKeys.Escape(prefix), (names, pages) => Add(scan, names, pages))
            .ConfigureAwait(false))?.Cause;

    /// <summary>Finds all keys of one master that are named like a lock.</summary>
    public async Task<(List<LockKey> Keys, ScanProblem? Problem)> FindLocksAsync(RedisMaster master)
    {
        List<LockKey> keys = [];
        var problem = await ScanAsync(master, keyPrefix, AddPage).ConfigureAwait(false);
        return keys.Count > MaxLocks
            ? ([], new($"{master.Name} has more than {MaxLocks} keys with the key prefix", IsPermanent: true))
            : (keys, problem);

        bool AddPage(string[] names, int pages)
        {
            keys.AddRange(names.Select(ParseLockKey).OfType<LockKey>());
            return keys.Count <= MaxLocks;
        }
    }

    /// <summary>Finds a lock or a fencing counter on one master.</summary>
    /// <returns>The name of its key, or null; and why keys may have been missed, or null.</returns>
    public async Task<(string? Key, string? Problem)> FindUseAsync(RedisMaster master)
    {
        string? found = null;
        var problem = await ScanAsync(master, keyPrefix, (names, _) => (found ??= names.FirstOrDefault()) is null)
            .ConfigureAwait(false);
        problem ??= await ScanAsync(
                master, $"{{{keyPrefix}", (names, _) => (found ??= names.FirstOrDefault(RedisKeys.IsCounter)) is null)
            .ConfigureAwait(false);
        return (found, problem?.Cause);
    }

    /// <summary>The master among the servers of a connection that is not to a cluster.</summary>
    public static IServer MasterOf(IConnectionMultiplexer connection)
    {
        var servers = connection.GetServers();
        return Array.Find(servers, static server => server is { IsConnected: true, IsReplica: false }) ?? servers[0];
    }

    /// <param name="onPage">Gets the names of a page and the number of the server's pages so far. It returns whether
    /// that server's scan goes on.</param>
    private async Task<ScanProblem?> ScanAsync(RedisMaster master, string beginning, Func<string[], int, bool> onPage)
    {
        var problems = new List<string>();
        var isPermanent = false;
        try
        {
            // Connecting has a time limit of its own, which it uses up if a node of a cluster is down.
            var connection = await master.Link.ConnectAsync().ConfigureAwait(false);
            if (MasterOf(connection).ServerType is ServerType.Twemproxy or ServerType.Envoyproxy)
            {
                return new(
                    $"{master.Name}: a proxy does not forward SCAN; list each Redis behind it by its own address",
                    IsPermanent: true);
            }

            var database = connection.GetDatabase().Database;
            var limit = master.TimeFor(timeout);
            if (await ShardsOfAsync(connection, limit).ConfigureAwait(false) is not { } shards)
            {
                await ScanAsync(MasterOf(connection), database, beginning, limit, onPage).ConfigureAwait(false);
                return null;
            }

            // The client library leaves out a master that the cluster has declared failed.
            var slots = shards.SelectMany(static shard => shard.Slots).Sum(static range => range.To - range.From + 1);
            if (slots < SlotHighWaterMarks.Slots)
            {
                problems.Add(
                    $"{SlotHighWaterMarks.Slots - slots} of {SlotHighWaterMarks.Slots} hash slots have no master");
            }

            foreach (var shard in shards)
            {
                try
                {
                    var server = connection.GetServer(shard.EndPoint!);
                    await ScanAsync(server, database, beginning, limit, onPage).ConfigureAwait(false);
                }
                catch (Exception error) when (RedisMaster.IsFailure(error))
                {
                    problems.Add($"the shard {shard.EndPoint}: {CauseOf(master, error)}");
                    isPermanent |= IsUnsupported(error);
                }
            }
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            problems.Add($"{master.Name}: {CauseOf(master, error)}");
            isPermanent |= IsUnsupported(error);
        }

        return problems.Count == 0 ? null : new(string.Join("; ", problems), isPermanent);
    }

    /// <summary>Whether a command is forbidden, unknown to the server, or disabled in the connection string.</summary>
    private static bool IsUnsupported(Exception error) => RedisErrorParser.IsForbidden(error)
        || error is RedisCommandException or RedisServerException { Kind: RedisErrorKind.UnknownCommand };

    /// <summary>The masters that have hash slots; null if this is no cluster.</summary>
    private async Task<ClusterNode[]?> ShardsOfAsync(IConnectionMultiplexer connection, TimeSpan limit)
    {
        if (!MasterConnection.IsCluster(connection))
        {
            return null;
        }

        var server = MasterOf(connection);
        ClusterConfiguration? cluster;
        try
        {
            cluster = await server.ClusterNodesAsync().Observed().WaitAsync(limit, time).ConfigureAwait(false);
        }
        catch (RedisCommandException)
        {
            // An application's connection without allowAdmin knows only what it learned when it connected.
            cluster = server.ClusterConfiguration;
        }

        // The client library computes no hash slots for a lone cluster node that does not know its own address.
        if (cluster is null || (cluster.Nodes.Count <= 1 && connection.GetHashSlot("any") < 0))
        {
            return null;
        }

        return [.. cluster.Nodes.Where(static node => node is { IsReplica: false, Slots.Count: > 0, EndPoint: { } })];
    }

    private async Task ScanAsync(
        IServer server, int database, string beginning, TimeSpan limit, Func<string[], int, bool> onPage)
    {
        var cursor = new ScanCursor(server, database, beginning, KeysPerCommand);
        for (var goesOn = true; goesOn && !cursor.IsAtEnd;)
        {
            var page = await cursor.NextAsync().Observed().WaitAsync(limit, time).ConfigureAwait(false);
            goesOn = onPage(Array.ConvertAll(page, static name => (string?)name ?? ""), cursor.Pages);
        }
    }

    /// <returns>Whether the scan has room for more keys.</returns>
    private bool Add(KeyScan scan, string[] names, int commands)
    {
        // The masters of a quorum are scanned at the same time.
        lock (scan)
        {
            scan.IsCostly |= commands > CheapCommands;
            foreach (var name in names)
            {
                if (ParseLockKey(name) is { } key)
                {
                    scan.Add(key.Value);
                }
                else if (name.StartsWith(keyPrefix, StringComparison.Ordinal))
                {
                    scan.AddUnlisted(name[keyPrefix.Length..]);
                }
            }

            return !scan.IsFull;
        }
    }

    /// <returns>Null if no lock has a Redis key with this name.</returns>
    private LockKey? ParseLockKey(string name) =>
        RedisKeys.KeyOf(name, keyPrefix) is { } text && LockKey.TryParse(text, out var key, out _)
            ? key
            : default(LockKey?);

    private string CauseOf(RedisMaster master, Exception error) =>
        ScanCursor.CauseOf(master, error, master.TimeFor(timeout));
}
