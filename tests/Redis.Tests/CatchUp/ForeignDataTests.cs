using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>The masters of a quorum also hold keys of other programs, inside its key prefix.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ForeignDataTests
{
    private const int Carts = 1000;

    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Restart_BesideDataOfTheApplication_NeitherChangesNorBlocksIt(int restarted)
    {
        await using var rig = await QuorumRig.StartAsync(options: new() { Durable = true });
        await (await rig.PlainAsync()).ScriptEvaluateAsync($"""
            for i = 1, {Carts} do
              local key = 'lock:cart:' .. i
              if i % 2 == 0 then redis.call('SET', key, i) else redis.call('HSET', key, 'item', i) end
              redis.call('EXPIRE', key, 86400)
            end
            """);

        var store = await RestartAndCatchUpAsync(rig, restarted);

        var counts = await Task.WhenAll(rig.Servers.Select(static server =>
            server.AskAsync("EVAL \"return #redis.call('KEYS', 'lock:cart:*')\" 0")));
        Assert.Equal([$"{Carts}", "0", "0"], counts);
        Assert.Equal("7", await rig.Server.AskAsync("HGET lock:cart:7 item"));
        Assert.Equal("8", await rig.Server.GetAsync("lock:cart:8"));
        await store.UntilSafeToRestartAsync();
    }

    /// <summary>An earlier copy has taken the fencing counters of those locks to another master.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restart_OfAMasterOnWhichAnotherApplicationLocks_KeepsItsLeases(bool followsACopy)
    {
        await using var rig = await QuorumRig.StartAsync(options: new() { Durable = true });
        await Billing().TakeAsync("invoice", QuorumRig.LongTtl);
        if (followsACopy)
        {
            await RestartAndCatchUpAsync(rig, 1);
            await rig.Servers[1].AskAsync("DEL lock:billing:invoice {lock:}:blocked");
        }

        var store = await RestartAndCatchUpAsync(rig, 0);

        Assert.Equal(LockOutcome.Busy, (await Billing().TryAsync("invoice")).Outcome);
        await store.UntilSafeToRestartAsync();

        LocalLockService Billing() =>
            rig.Service(static options => options with { KeyPrefix = "lock:billing:" }, masters: 1);
    }

    [RedisFact]
    public async Task Restart_AfterRelease08HasCopiedTheRecordsOfAnotherApplication_KeepsItsLeases()
    {
        const string Fence = "{lock:billing:invoice}:fence";
        await using var rig = await QuorumRig.StartAsync(options: new() { Durable = true });
        var billing = rig.Service(static options => options with { KeyPrefix = "lock:billing:" }, masters: 1);
        var earlier = await billing.TakeAsync("invoice");
        await rig.Servers[1].AskAsync($"SET {Fence} \"{await rig.Server.GetAsync(Fence)}\"");
        await billing.ReleaseAsync(earlier);
        var held = await billing.TakeAsync("invoice", QuorumRig.LongTtl);
        await billing.DisposeAsync();

        await RestartAndCatchUpAsync(rig, 0);

        Assert.Equal(held.LeaseId.Reveal(), await rig.Server.GetAsync("lock:billing:invoice"));
    }

    [RedisTheory]
    [InlineData("SET lock:cart mine", "GET lock:cart")]
    [InlineData("HSET lock:cart item mine", "HGET lock:cart item")]
    public async Task Restart_WhereDataHasTheNameOfAHeldLock_WaitsAndLogsWhy(string write, string read)
    {
        using var log = new LogLines(LogLevel.Warning);
        await using var rig = await QuorumRig.StartAsync(options: new() { Durable = true });
        await rig.Server.AskAsync(write);
        await rig.Server.AskAsync("EXPIRE lock:cart 86400");
        var service = rig.Service(rig.Store(QuorumRig.CatchingUp, log: log));
        var grant = await service.TakeAsync("cart", QuorumRig.LongTtl);

        await rig.Server.RestartAsync(keepData: true);

        await Poll.UntilAsync(
            async () => log.All.Any(static line => line.Contains("its key lock:cart"))
                || await rig.Server.IsAdmittedAsync(),
            "the end of the copy",
            LockRequests.Patience);
        Assert.False(await rig.Server.IsAdmittedAsync());
        await service.ReleaseAsync(grant);
        await Poll.UntilAsync(rig.Server.IsAdmittedAsync, "the admission", LockRequests.Patience);
        Assert.Equal("mine", await rig.Server.AskAsync(read));
    }

    private static async Task<ILeaseStore> RestartAndCatchUpAsync(RedisRig rig, int master)
    {
        await rig.Servers[master].RestartAsync(keepData: true);
        var store = rig.Store(QuorumRig.CatchingUp);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        return store;
    }
}
