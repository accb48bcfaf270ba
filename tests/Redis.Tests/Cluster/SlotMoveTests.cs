using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Redis.Scripts;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A slot moves key by key, while scripts use keys that they do not declare. Such a key must not be created on
/// the new node while the old one has it, or <c>MIGRATE</c> fails with <c>BUSYKEY</c>.</summary>
public sealed class SlotMoveTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private RedisCluster Redis => cluster.Redis;

    [RedisTheory]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    public async Task Renewal_WhileItsJournalIsOnTheOtherNode_WaitsForTheMove(LockMode mode, bool movesJournalFirst)
    {
        await using var rig = new RedisRig { Servers = [] };
        LockKey key = $"moving/{mode}/{movesJournalFirst}";
        var (name, actor) = ($"lock:{key}", Silo(rig).Get(key));
        LockGrant[] grants = [await TakeAsync(actor, mode), await TakeAsync(actor, mode)];
        var (from, to) = await BeginMoveAsync(name);
        var journals = await Redis.KeysAsync(from, $"{{{name}}}:holders:*");
        await MoveAsync(movesJournalFirst ? journals : DeclaredKeysOf(name), from, to);

        var runs = await JournalReadsAsync(movesJournalFirst ? from : to);
        var renewal = actor.RenewAsync(grants[0].LeaseId, LockRequests.Ttl).AsTask();
        await Poll.UntilAsync(
            async () => await JournalReadsAsync(movesJournalFirst ? from : to) != runs, "the script",
            LockRequests.Patience);

        // A renewal that ran before this key has moved could not note the new master, which looks like a failover.
        await MoveAsync([$"{{{name}}}:master"], from, to);
        await MoveAsync(await Redis.KeysAsync(from, $"*{name}*"), from, to);
        await Redis.EndMoveAsync(name, from, to);

        Assert.Equal(RenewOutcome.Renewed, (await renewal.Soon()).Outcome);
        Assert.Equal(2, (await Silo(rig).Get(key).DescribeAsync())!.HolderCount);
    }

    [RedisFact]
    public async Task Renewal_WhileOnlyItsMasterKeyIsOnTheOldNode_DoesNotCreateIt()
    {
        await using var rig = new RedisRig { Servers = [] };
        const string Name = "lock:unrecorded";
        var service = rig.Service(Store(rig));
        var grant = (await service.AcquireAsync("unrecorded", LockRequests.In(LockMode.Semaphore)).Soon()).Grant!;
        var (from, to) = await BeginMoveAsync(Name);
        await MoveAsync(DeclaredKeysOf(Name), from, to);

        await service.RenewSoonAsync(grant);

        await MoveAsync([$"{{{Name}}}:master"], from, to);
        await Redis.EndMoveAsync(Name, from, to);
    }

    [RedisFact]
    public async Task Grant_WhileItsHighWaterMarkIsOnTheOldNode_DoesNotCreateIt()
    {
        await using var rig = new RedisRig { Servers = [] };
        const string Name = "lock:marked";
        var store = Store(rig, shortFences: true);
        var first = LeaseWrites.Of(2_000_000);
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync("marked", first)).Outcome);
        var (from, to) = await BeginMoveAsync(Name);
        await MoveAsync(DeclaredKeysOf(Name), from, to);

        var reply = await store.ReplaceAsync("marked", LeaseWrites.Of(4_000_000) with { Old = first.Lease });

        Assert.Equal(StoreOutcome.Done, reply.Outcome);
        await MoveAsync([Assert.Single(await Redis.KeysAsync(from, "*:top"))], from, to);
        await Redis.EndMoveAsync(Name, from, to);
    }

    [RedisFact]
    public async Task Load_WhileTheJournalIsOnTheOldNode_WaitsForIt()
    {
        await using var rig = new RedisRig { Servers = [] };
        const string Name = "lock:loaded";
        await TakeAsync(Silo(rig).Get("loaded"), LockMode.Semaphore);
        var (from, to) = await BeginMoveAsync(Name);
        await MoveAsync(DeclaredKeysOf(Name), from, to);

        var before = await CallsAsync(to, "pttl");
        var load = Store(rig).LoadAsync("loaded").AsTask();
        await Poll.UntilAsync(async () => await CallsAsync(to, "pttl") != before, "the script", LockRequests.Patience);
        await MoveAsync(await Redis.KeysAsync(from, $"*{Name}*"), from, to);
        await Redis.EndMoveAsync(Name, from, to);

        Assert.Equal(1, (await load.Soon()).Journals?.Length);
    }

    [RedisTheory]
    [InlineData("ERR Script attempted to access a non local key in a cluster node", true)]
    [InlineData("NOPERM no permissions to access the '{lock:cluster}:holders:0' key", false)]
    [InlineData("NOPERM no permissions to access the '{lock:non local key}:holders:0' key", false)]
    public async Task Error_IsOfAMovingSlot_WhateverKeyItQuotes(string error, bool isMoving)
    {
        await using var plain = await ConnectionMultiplexer.ConnectAsync(
            $"{Redis.ConnectionString},{PatientRedis.Words}");
        var script = LeaseScripts.MovingSlots + "return is_slot_moving({err = ARGV[1]})";

        var reply = await plain.GetDatabase().ScriptEvaluateAsync(script, values: [error]);

        Assert.Equal(isMoving, !reply.IsNull);
    }

    private static string[] DeclaredKeysOf(string name) => [name, $"{{{name}}}:fence", $"{{{name}}}:line"];

    private static async Task<LockGrant> TakeAsync(LockActor actor, LockMode mode) =>
        (await actor.AcquireAsync(LockRequests.In(mode)).Soon()).Grant!;

    private ILeaseStore Store(RedisRig rig, bool shortFences = false) => rig.Store(options => options with
    {
        Masters = [$"{Redis.ConnectionString},{PatientRedis.Words}"],
        ShortFences = shortFences,
    });

    private ActorTable Silo(RedisRig rig)
    {
        var clock = new SimClock();
        return new(LockLimits.Default, Store(rig), LockActor.Memory, clock, new ProcessMonitor(clock))
        {
            Service = 1,
            RecordsHolders = true,
        };
    }

    /// <summary>Gives the lock a wait queue first, as a busy one has. No script runs in a moving slot without all of
    /// its declared keys.</summary>
    private async Task<(int From, int To)> BeginMoveAsync(string name)
    {
        var from = await Redis.OwnerOfAsync(name);
        var to = (from + 1) % Redis.Servers.Count;
        await Redis.Servers[from].AskAsync($"SET {{{name}}}:line \"1 expired 1000000000000\"");
        await Redis.BeginMoveAsync(name, from, to);
        return (from, to);
    }

    private async Task MoveAsync(string[] keys, int from, int to)
    {
        foreach (var key in keys)
        {
            await Redis.MoveKeyAsync(key, from, to);
            Assert.Empty(await Redis.KeysAsync(from, key));
        }
    }

    /// <summary>Changes whenever a script has tried to read a journal.</summary>
    private Task<string?> JournalReadsAsync(int server) => CallsAsync(server, "getrange");

    private async Task<string?> CallsAsync(int server, string command) => Array.Find(
        (await Redis.Servers[server].AskAsync("INFO commandstats")).Split('\n'),
        line => line.StartsWith($"cmdstat_{command}:", StringComparison.Ordinal));
}
