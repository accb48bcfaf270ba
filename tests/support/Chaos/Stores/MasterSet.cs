using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>Independent masters that also hold an application's keys. A fault that wipes a master checks those keys
/// first, and then writes them again.</summary>
internal sealed class MasterSet(RedisServerOptions options, RedisServer[] servers, ForeignKeys[] keys)
    : IAsyncDisposable
{
    private const int SecondsPerDay = 86_400;

    private readonly List<string> _problems = [];

    /// <summary>The current masters. A replacement changes an element.</summary>
    public RedisServer[] Servers => servers;

    public static async Task<MasterSet> StartAsync(int count, RedisServerOptions options)
    {
        var servers = await Task.WhenAll(Enumerable.Repeat(options, count).Select(RedisServer.StartAsync));
        return new(options, servers, await ForeignKeys.SeedAsync(servers));
    }

    /// <summary>The numbers of the masters, in a random order.</summary>
    public int[] Shuffle(Random random) => [.. Enumerable.Range(0, servers.Length).OrderBy(_ => random.Next())];

    public async Task KillAsync(int master)
    {
        await CheckForeignKeysAsync();
        await servers[master].KillAsync();
    }

    public async Task StartAgainAsync(int master, bool keepData)
    {
        await servers[master].RestartAsync(keepData);
        await (keepData ? Task.CompletedTask : keys[master].ReseedAsync());
    }

    /// <summary>Restarts a master with the data of its last <c>SAVE</c>.</summary>
    public async Task RestartFromSnapshotAsync(int master)
    {
        if (!options.Durable)
        {
            await servers[master].RestartWithItsFolderAsync();
            return;
        }

        await servers[master].RestartAsync(keepData: true, "--appendonly", "no");
        await servers[master].AskAsync("CONFIG SET appendonly yes");
        await UntilInfoAsync(servers[master], "aof_rewrite_in_progress:0");
    }

    /// <summary>Replaces a master with a spare that has no lease, and an uptime far above any <c>MaxTtl</c>.</summary>
    /// <param name="addresses">The paths that lead to the master.</param>
    public async Task ReplaceAsync(int master, IEnumerable<ReplicationPath> addresses)
    {
        await CheckForeignKeysAsync();
        await using var replaced = servers[master];
        var spare = servers[master] =
            await RedisServer.StartAsync(options with { HasOwnClock = true, MayHaveForgotten = true });

        // Redis computes its uptime from the wall clock.
        await spare.StepClockAsync(SecondsPerDay);
        await UntilInfoAsync(spare, "uptime_in_days:1");
        keys[master] = await ForeignKeys.SeedAsync(spare);

        // No address may lead to two running servers at once.
        await replaced.KillAsync();
        foreach (var address in addresses)
        {
            address.LeadTo(spare);
        }
    }

    /// <returns>What this check and all earlier ones have found.</returns>
    public async Task<IEnumerable<string>> CheckForeignKeysAsync()
    {
        _problems.AddRange(await ForeignKeys.FindProblemsAsync(keys));
        return _problems.Distinct();
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));

    private static Task UntilInfoAsync(RedisServer server, string line) => Poll.UntilAsync(
        async () => (await server.AskAsync("INFO")).Contains(line, StringComparison.Ordinal),
        line,
        TimeSpan.FromMinutes(1));
}
