using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The holder of a saved lock may make no call for a long time, and operators must still see it.</summary>
public class MigratedLockListingTests
{
    [Theory]
    [InlineData(LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 3)]
    public async Task Snapshot_AfterAMigrationAndNoCall_ShowsTheHolder(LockMode mode, int limit)
    {
        var clock = new SimClock();
        var store = new SharedLeaseStore(clock);
        using var before = Table(clock, store);
        var actor = before.Get(Some.Key);
        var held = await actor.AcquireAsync(Some.LockRequest(1) with { Mode = mode, Limit = limit });
        var left = await before.LeaveAsync(actor, default);

        using var after = Table(clock, store);
        var next = after.Get(Some.Key);
        next.TakeOver(left!);

        Assert.Equal(held.Grant!.Token, Assert.Single(next.Snapshot(withWaiters: false).Holders).Token);
    }

    private static ActorTable Table(SimClock clock, SharedLeaseStore store) => new(
        LockLimits.Default, store, LockActor.Memory, clock, new ProcessMonitor(clock))
    {
        Service = 7,
    };
}
