using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A master that restarted empty may have lost leases. It reports its uptime in whole seconds, on a clock that
/// may step.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class MasterAgeTests
{
    private static readonly LockKey Key = "age";
    private static readonly TimeSpan AnHour = TimeSpan.FromHours(1);

    [RedisFact]
    public async Task Restart_WhileTheClocksOfTheHostsStepForward_CostsTheVotes()
    {
        await using var rig = await StartOldAsync();
        var store = Store(rig);
        using var service = new LocalLockService(new LocalLockOptions { Store = store });

        // A restart is only recognized by a process that has seen the earlier run, and a grant needs just a majority.
        await rig.UntilAllVotedAsync(service, await service.TakeSoonAsync(Key));

        await rig.Servers[0].RestartAsync(keepData: false);
        await rig.Servers[1].RestartAsync(keepData: false);
        await Poll.UntilAsync(
            async () => (await AskAsync(store)).All(static master => master.Up),
            "all masters to be up",
            LockRequests.Patience);

        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync("another")).Outcome);
        Assert.Equal([false, false, true], (await AskAsync(store)).Select(static master => master.Votes));
    }

    /// <summary>An uptime of 2 s is one of 1 s and a moment where the server started at the end of a second.</summary>
    [RedisFact]
    public async Task Start_AtTheEndOfASecond_BringsNoVoteTooEarly()
    {
        var longest = TimeSpan.FromSeconds(2);
        await Poll.UntilAsync(
            static () => TimeProvider.System.GetUtcNow().Millisecond > 850, "a second's end", LockRequests.Patience);
        var started = TimeProvider.System.GetTimestamp();
        await using var rig = await RedisRig.StartAsync(3);

        await rig.Service(options => options with { YoungMasters = YoungMasters.Exclude, MaxTtl = longest })
            .TakeSoonAsync(Key, longest);

        Assert.InRange(TimeProvider.System.GetElapsedTime(started), longest, TimeSpan.MaxValue);
    }

    /// <summary>Redis knows its scripts until it restarts, also where the connection's end is not noticed
    /// yet.</summary>
    [RedisFact]
    public async Task ScriptsThatAreGone_HaveTheMastersAskedAgain()
    {
        await using var rig = await StartOldAsync();
        using var service = new LocalLockService(new LocalLockOptions { Store = Store(rig) });
        await rig.UntilAllVotedAsync(service, await service.TakeSoonAsync(Key));

        foreach (var path in rig.Paths)
        {
            path.StepClock(TimeSpan.Zero);
        }

        for (var i = 0; i < 3; i++)
        {
            await (await rig.PlainAsync(i)).ExecuteAsync("SCRIPT", "FLUSH");
        }

        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync("another")).Outcome);
    }

    /// <summary>Masters that say that they run for an hour.</summary>
    private static async Task<RedisRig> StartOldAsync()
    {
        var rig = await RedisRig.StartBehindPathsAsync(3);
        foreach (var path in rig.Paths)
        {
            path.StepClock(AnHour);
        }

        return rig;
    }

    private static ILeaseStore Store(RedisRig rig) =>
        rig.Store(static options => options with { YoungMasters = YoungMasters.Exclude });

    private static async Task<IReadOnlyList<Monitoring.StoreMaster>> AskAsync(ILeaseStore store) =>
        await ((ILeaseStoreHealth)store).AskAsync();
}
