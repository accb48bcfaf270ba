using LockActors.Actors;
using LockActors.TestKit;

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
        await using var rig = await RedisRig.StartAsync(options: new() { Durable = isDurable });
        await BackdateAsync(rig);

        Assert.Equal(isDurable, await ReadAgeAsync(rig) >= Day);
    }

    [RedisFact]
    public async Task Age_AfterAFlush_BeginsAnew()
    {
        await using var rig = await RedisRig.StartAsync(options: new() { Durable = true });
        await BackdateAsync(rig);
        await rig.Server.AskAsync("FLUSHALL");
        var flushed = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

        Assert.True(await ReadAgeAsync(rig) < Day);
        Assert.True((long)await (await rig.PlainAsync()).StringGetAsync(RedisKeys.Since("lock:")) >= flushed);
    }

    /// <summary>A snapshot may have brought the record back, without what was written later.</summary>
    [RedisFact]
    public async Task Age_OfARedisThatHidesItsUptime_IsZero()
    {
        await using var rig = await RedisRig.StartAsync();
        await BackdateAsync(rig);
        await rig.Server.AskAsync("ACL SETUSER default -info");

        Assert.Equal(TimeSpan.Zero, await ReadAgeAsync(rig));
    }

    private static async Task BackdateAsync(RedisRig rig) => await (await rig.PlainAsync()).StringSetAsync(
        RedisKeys.Since("lock:"), (TimeProvider.System.GetUtcNow() - Day).ToUnixTimeMilliseconds());

    /// <summary>The store's clock is paused, so a slow answer counts too.</summary>
    private static Task<TimeSpan> ReadAgeAsync(RedisRig rig) =>
        ((IMayLoseData)rig.Store(time: new SimClock())).ReadAgeAsync().AsTask().Soon();
}
