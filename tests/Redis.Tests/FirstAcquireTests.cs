using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The first lease of a key is written without reading Redis first.</summary>
public sealed class FirstAcquireTests
{
    private static readonly LockKey Warm = "cold/warm";
    private static readonly LockKey Key = "cold/key";

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Acquire_OfANewKey_IsOneScriptForEachMaster(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var service = rig.Service();
        await rig.UntilAllVotedAsync(service, await service.TakeSoonAsync(Warm));
        var before = await ScriptsAsync(rig);

        await service.TakeAsync(Key);

        await Poll.UntilAsync(
            async () => await ScriptsAsync(rig) >= before + masters, "a script each", LockRequests.Patience);
        Assert.Equal(before + masters, await ScriptsAsync(rig));
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Acquire_OfAKeyThatAnotherProcessHolds_WaitsForItAndHasAHigherToken(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var (service, other) = (rig.Service(), rig.Service());
        var holder = await service.TakeSoonAsync(Key);
        await rig.UntilAllVotedAsync(service, holder);

        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
        var next = other.TakeAsync(Key, wait: LockRequests.Patience);
        Assert.False(next.IsCompleted);
        await service.ReleaseAsync(holder);

        Assert.True((await next).Token > holder.Token);
    }

    private static async Task<long> ScriptsAsync(RedisRig rig)
    {
        var calls = 0L;
        for (var i = 0; i < rig.Servers.Count; i++)
        {
            var stats = (string)(await (await rig.PlainAsync(i)).ExecuteAsync("INFO", "commandstats"))!;
            calls += stats.Split('\n')
                .Where(static line => line.StartsWith("cmdstat_eval", StringComparison.Ordinal))
                .Sum(static line => long.Parse(
                    line.Split("calls=")[1].Split(',')[0], System.Globalization.CultureInfo.InvariantCulture));
        }

        return calls;
    }
}
