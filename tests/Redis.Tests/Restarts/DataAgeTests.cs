using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>For how long a Redis can show that it has kept its data. Each test backdates its record by a day.</summary>
public sealed class DataAgeTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [RedisTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Age_ReachesBeforeTheStartOfRedis_OnlyWithAnAppendOnlyFile(bool isDurable)
    {
        await using var rig = await RedisRig.StartWithForeignKeysAsync(options: new() { Durable = isDurable });
        await BackdateAsync(rig);

        Assert.Equal(isDurable, await ReadAgeAsync(rig) >= Day);
    }

    [RedisFact]
    public async Task Age_AfterAFlush_BeginsAnew()
    {
        await using var rig = await RedisRig.StartWithForeignKeysAsync(options: new() { Durable = true });
        await BackdateAsync(rig);
        await rig.FlushAsync();
        var flushed = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

        Assert.True(await ReadAgeAsync(rig) < Day);
        Assert.True((long)await (await rig.PlainAsync()).StringGetAsync(RedisKeys.Since("lock:")) >= flushed);
    }

    /// <summary>A snapshot may have brought the record back, without what was written later.</summary>
    [RedisFact]
    public async Task Age_OfARedisThatHidesItsUptime_IsZero()
    {
        await using var rig = await RedisRig.StartWithForeignKeysAsync();
        await BackdateAsync(rig);
        await rig.Server.AskAsync("ACL SETUSER default -info");

        Assert.Equal(TimeSpan.Zero, await ReadAgeAsync(rig));
    }

    [RedisFact]
    public async Task Age_OfAQuorum_IsThatOfItsYoungestMaster()
    {
        await using var rig = await RedisRig.StartWithForeignKeysAsync(3, new() { Durable = true });
        var store = rig.Store(time: new SimClock());
        await rig.UntilEveryMasterVotesAsync(store);

        await AssertEachServerCountsAsync(rig, store, rig.Servers);
    }

    [RedisTheory]
    [InlineData(YoungMasters.Exclude)]
    [InlineData(YoungMasters.Allow)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Age_OfACluster_IsThatOfItsYoungestShard(YoungMasters young)
    {
        await using var cluster = await RedisCluster.StartAsync(2, new() { Durable = true });
        await using var rig = new RedisRig { Servers = [] };
        rig.Foreign.AddRange(await cluster.SeedForeignKeysAsync());
        var store = rig.Store(
            _ => new() { Masters = [$"{cluster.ConnectionString},{PatientRedis.Words}"], YoungMasters = young },
            time: new SimClock());

        await AssertEachServerCountsAsync(rig, store, cluster.Servers);
    }

    private static async Task AssertEachServerCountsAsync(
        RedisRig rig, ILeaseStore store, IReadOnlyList<RedisServer> servers)
    {
        var data = (IMayLoseData)store;
        var yesterday = (TimeProvider.System.GetUtcNow() - Day).ToUnixTimeMilliseconds();
        await data.ReadAgeAsync();
        foreach (var flushed in servers)
        {
            foreach (var server in servers)
            {
                await using var plain = await ConnectionMultiplexer.ConnectAsync(
                    $"{server.EndPoint},{PatientRedis.Words}");
                var record = Assert.Single(plain.GetServer(server.EndPoint).Keys(pattern: "*since*"));
                await plain.GetDatabase().StringSetAsync(record, yesterday);
            }

            Assert.True(await data.ReadAgeAsync() >= Day);
            await rig.FlushAsync(flushed);
            Assert.True(await data.ReadAgeAsync() < Day);
        }
    }

    private static async Task BackdateAsync(RedisRig rig) => await (await rig.PlainAsync()).StringSetAsync(
        RedisKeys.Since("lock:"), (TimeProvider.System.GetUtcNow() - Day).ToUnixTimeMilliseconds());

    /// <summary>The store's clock is paused, so a slow answer counts too.</summary>
    private static Task<TimeSpan> ReadAgeAsync(RedisRig rig) =>
        ((IMayLoseData)rig.Store(time: new SimClock())).ReadAgeAsync().AsTask().Soon();
}
