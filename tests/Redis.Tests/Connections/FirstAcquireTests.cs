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
        await Task.WhenAll(rig.Servers.Select(static redis => redis.AskAsync("CONFIG SET slowlog-max-len 100000")));
        await Task.WhenAll(rig.Servers.Select(static redis => redis.AskAsync("CONFIG SET slowlog-log-slower-than 0")));

        await service.TakeAsync(Key);

        await Poll.UntilAsync(async () => await ScriptsAsync(rig) >= masters, "a script each", LockRequests.Patience);
        Assert.Equal(masters, await ScriptsAsync(rig));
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

    /// <summary>Counts the scripts for the key, because probes of the server may run at any time.</summary>
    private static async Task<long> ScriptsAsync(RedisRig rig)
    {
        var calls = 0L;
        for (var i = 0; i < rig.Servers.Count; i++)
        {
            var commands = await (await rig.PlainAsync(i)).Multiplexer.GetServers()[0].SlowlogGetAsync(100_000);
            calls += commands.Count(static command => command.Arguments.Contains($"lock:{Key}")
                && command.Arguments[0].ToString().StartsWith("EVAL", StringComparison.OrdinalIgnoreCase));
        }

        return calls;
    }
}
