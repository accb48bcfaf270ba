using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A Redis Cluster of three masters with a replica each. The cluster elects new masters by itself.</summary>
internal sealed class Shards(RedisCluster redis) : Store(redis)
{
    private const int Count = 3;
    private const int SlotsAtOnce = 4;

    private static readonly RedisServerOptions Options = new()
    {
        ExtraArguments =
        [
            // A failover is then over before the leases that it lost have expired.
            "--cluster-node-timeout", "700",

            // A replica takes over however far it lags, and stays with its shard. Other shards go on serving.
            "--cluster-replica-validity-factor", "0", "--cluster-allow-replica-migration", "no",
            "--cluster-require-full-coverage", "no",
        ],
    };

    private ForeignKeys[] _foreign = [];

    public override Harm[] Harms =>
    [
        KillConnectionsOf(redis.Servers),
        Failover("kill a master", (master, replica, _) => KillAsync(master, replica)),
        Failover("kill the master of a replica that lags", KillAfterLagAsync),
        new("let replicas that lag take over at once", TakeOverAfterLagAsync, Forgets: true),
        Failover("freeze a master until it is replaced", FreezeAsync),
        Failover("swap master and replica", (_, replica, _) => SwapAsync(replica)),
        new("move the slots of locks", random => MoveAsync(random, "{lock:*}:fence", SlotsAtOnce)),
        new("move the slot of a marker", random => MoveAsync(random, "{*}:server", 1)),
    ];

    public static async Task<Shards> StartAsync(TimeSpan latency)
    {
        var redis = await RedisCluster.StartAsync(Count, Options with { Latency = latency });
        try
        {
            for (var master = 0; master < Count; master++)
            {
                await redis.AddReplicaAsync(master);
            }

            await redis.UntilSettledAsync();
            return new Shards(redis);
        }
        catch
        {
            await redis.DisposeAsync();
            throw;
        }
    }

    /// <summary>A cluster tells all clients the same addresses, so no process can have a path of its own.</summary>
    public override string[] Open() =>
        [string.Join(',', redis.Servers.Select(static server => server.AnnouncedEndPoint))];

    public override async Task<IEnumerable<string>> CheckForeignKeysAsync()
    {
        var shards = await redis.UntilSettledAsync();
        List<string> problems = [];
        foreach (var keys in _foreign)
        {
            // Their slot may have moved.
            var found = await Task.WhenAll(shards.Select(shard => redis.KeysAsync(shard.Master, keys.Names[0])));
            var owner = Array.FindIndex(found, static names => names.Length > 0);
            problems.AddRange(owner < 0
                ? [$"The foreign key {keys.Names[0]} is gone."]
                : await keys.FindChangesAsync(redis.Servers[shards[owner].Master]));
        }

        return problems;
    }

    protected override async Task SeedForeignKeysAsync() => _foreign = await redis.SeedForeignKeysAsync();

    protected override async Task<IEnumerable<string>> AddressesAsync() =>
        (await redis.Servers[0].AskAsync("CLUSTER NODES")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(static node => node.Split(' ', '@')[1]);

    private Harm Failover(string name, Func<int, int, Random, Task> failOver) => new(
        name,
        async random =>
        {
            var (master, replica) = (await redis.UntilSettledAsync())[random.Next(Count)];
            await failOver(master, replica, random);
            await redis.UntilSettledAsync();
        },
        Forgets: true);

    private async Task KillAsync(int master, int replica)
    {
        await redis.Servers[master].KillAsync();
        await redis.UntilMasterAsync(replica);
        await RealTime.PassAsync(1000);
        await redis.Servers[master].RestartAsync(keepData: false);
    }

    private async Task KillAfterLagAsync(int master, int replica, Random random)
    {
        await CutOffAsync(master, replica);
        await RealTime.PassAsync(random.Next(200, 1800));
        await KillAsync(master, replica);
        await MendAsync(replica);
    }

    /// <summary>Few holds outlast an election. Without one, and on every shard, lost leases still have holders when
    /// other clients reach the new masters.</summary>
    private async Task TakeOverAfterLagAsync(Random random)
    {
        var shards = await redis.UntilSettledAsync();
        await Task.WhenAll(shards.Select(shard => CutOffAsync(shard.Master, shard.Replica)));
        await RealTime.PassAsync(random.Next(800, 1800));
        foreach (var (_, replica) in shards)
        {
            await redis.Servers[replica].AskAsync("CLUSTER FAILOVER TAKEOVER");
            await MendAsync(replica);
        }

        await redis.UntilSettledAsync();
    }

    /// <summary>The master has no password, so it refuses a replica that sends one. The replica stays a healthy member
    /// of the cluster meanwhile.</summary>
    private async Task CutOffAsync(int master, int replica)
    {
        await redis.Servers[replica].AskAsync("CONFIG SET masterauth wrong");
        await redis.Servers[master].AskAsync("CLIENT KILL TYPE replica");
    }

    private Task<string> MendAsync(int replica) => redis.Servers[replica].AskAsync("CONFIG SET masterauth \"\"");

    /// <summary>The old master runs the commands that waited for it before it learns that it was replaced.</summary>
    private async Task FreezeAsync(int master, int replica, Random random)
    {
        await redis.Servers[master].FreezeAsync();
        await redis.UntilMasterAsync(replica);
        await RealTime.PassAsync(random.Next(2) == 0 ? 0 : random.Next(4000));
        await redis.Servers[master].ThawAsync();
    }

    private async Task SwapAsync(int replica)
    {
        await redis.Servers[replica].AskAsync("CLUSTER FAILOVER");
        await redis.UntilMasterAsync(replica);
    }

    /// <summary>Moves the slots of some keys that match a pattern, each to another master.</summary>
    private async Task MoveAsync(Random random, string pattern, int slots)
    {
        for (var moved = 0; moved < slots; moved++)
        {
            var shards = await redis.UntilSettledAsync();
            random.Shuffle(shards);
            var (from, to, pick) = (shards[0].Master, shards[1].Master, random.Next());
            if (await redis.KeysAsync(from, pattern) is [_, ..] keys)
            {
                await redis.MoveSlotAsync(keys[pick % keys.Length], from, to);
            }
        }

        await redis.UntilSettledAsync();
    }
}
