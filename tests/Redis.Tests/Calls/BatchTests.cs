using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Concurrent calls are sent in one batch, and each gets its own reply.</summary>
public sealed class BatchTests
{
    private const int Keys = 200;

    [RedisFact]
    public async Task LeaseWrites_ThatComeTogether_NeedFewerScriptsThanLocks()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        var store = await WarmAsync(rig.Store());
        await plain.ExecuteAsync("CONFIG", "RESETSTAT");

        var replies = await PlaceAllAsync(store);

        Assert.All(replies, static reply => Assert.Equal(StoreOutcome.Done, reply.Outcome));
        for (var i = 0; i < Keys; i++)
        {
            Assert.Equal(LeaseWrites.Of(i).Lease.Reveal(), await plain.StringGetAsync($"lock:{KeyOf(i)}"));
            Assert.StartsWith(
                $"{LeaseWrites.Of(i).Token.Value}|",
                await plain.StringGetAsync($"{{lock:{KeyOf(i)}}}:fence"),
                StringComparison.Ordinal);
        }

        Assert.InRange(await ScriptsAsync(plain), 1, Keys - 1);
    }

    [RedisFact]
    public async Task LeaseWrites_OfWhichRedisRefusesSome_TakeTheOthersAllTheSame()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        for (var i = 0; i < Keys; i += 10)
        {
            await plain.StringSetAsync($"lock:{KeyOf(i)}", "theirs", TimeSpan.FromMinutes(1));
            await plain.ListLeftPushAsync($"{{lock:{KeyOf(i + 1)}}}:fence", "no fence");
        }

        var replies = await PlaceAllAsync(await WarmAsync(rig.Store()));

        for (var i = 0; i < Keys; i++)
        {
            var expected = (i % 10) switch
            {
                0 => StoreOutcome.Refused,
                1 => StoreOutcome.Failed,
                _ => StoreOutcome.Done,
            };
            Assert.Equal(expected, replies[i].Outcome);
        }

        Assert.Contains("WRONGTYPE", replies[1].Cause, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task LeaseWrites_OfWhichAnAccessRuleForbidsSome_TakeTheOthersAllTheSame()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        await plain.ExecuteAsync(
            "ACL", "SETUSER", "some", "on", ">secret", "+@all", "&*", "~*");
        var store = await WarmAsync(rig.Store(options => options with
        {
            Masters = [$"{rig.Server.EndPoint},user=some,password=secret"],
        }));
        await plain.ExecuteAsync("ACL", "SETUSER", "some", "resetkeys", "~lock:batch/1*", "~{lock:batch/1*");

        var replies = await PlaceAllAsync(store);

        for (var i = 0; i < Keys; i++)
        {
            var isAllowed = KeyOf(i).Value.StartsWith("batch/1", StringComparison.Ordinal);
            Assert.Equal(isAllowed ? StoreOutcome.Done : StoreOutcome.Failed, replies[i].Outcome);
        }
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task LeaseWrites_OnARedisCluster_GoOneByOne()
    {
        await using var rig = await RedisRig.StartAsync(
            options: new RedisServerOptions { ExtraArguments = ["--cluster-enabled", "yes"] });
        var plain = await rig.PlainAsync();
        await plain.ExecuteAsync("CLUSTER", "ADDSLOTSRANGE", 0, 16_383);
        await Poll.UntilAsync(
            async () => ((string?)await plain.ExecuteAsync("CLUSTER", "INFO"))!.Contains(
                "cluster_state:ok", StringComparison.Ordinal),
            "a cluster",
            LockRequests.Patience);

        var replies = await PlaceAllAsync(await WarmAsync(rig.Store()));

        Assert.All(replies, static reply => Assert.Equal(StoreOutcome.Done, reply.Outcome));
    }

    [RedisFact]
    public async Task LeaseWrites_AfterRedisLostTheScript_AreMade()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = await WarmAsync(rig.Store());
        await (await rig.PlainAsync()).ExecuteAsync("SCRIPT", "FLUSH");

        var replies = await PlaceAllAsync(store);

        Assert.All(replies, static reply => Assert.Equal(StoreOutcome.Done, reply.Outcome));
    }

    private static async Task<ILeaseStore> WarmAsync(ILeaseStore store)
    {
        await store.WarmAsync();
        await store.ProbeRoutingAsync();
        return store;
    }

    private static async Task<StoreReply[]> PlaceAllAsync(ILeaseStore store) => await Task.WhenAll(
        Enumerable.Range(0, Keys).Select(i => store.PlaceAsync(KeyOf(i), LeaseWrites.Of(i)).AsTask()));

    private static async Task<long> ScriptsAsync(IDatabase plain)
    {
        var stats = ((string?)await plain.ExecuteAsync("INFO", "commandstats"))!;
        var calls = stats.Split("cmdstat_evalsha:calls=")[1].Split(',')[0];
        return long.Parse(calls, System.Globalization.CultureInfo.InvariantCulture);
    }

    private static LockKey KeyOf(int number) => $"batch/{number}";
}
