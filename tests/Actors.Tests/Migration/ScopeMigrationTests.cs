using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>A shared lock migrates while a writer waits that has the re-entrancy scope of its first reader.</summary>
public class ScopeMigrationTests
{
    [Fact]
    public async Task Writer_AfterAMigration_WaitsForTheReaderThatIsThere()
    {
        var clock = new SimClock();
        var store = new SharedLeaseStore(clock);
        var scope = Some.Scope("a");
        using var before = Table(clock, store);
        var actor = before.Get(Some.Key);
        var first = await actor.AcquireAsync(Read(1) with { ReentrancyScope = scope });
        var second = await actor.AcquireAsync(Read(2));
        await actor.ReleaseAsync(first.Grant!.LeaseId);
        var left = await before.LeaveAsync(actor, default);

        using var after = Table(clock, store);
        var next = after.Get(Some.Key);
        next.TakeOver(left!);
        var writer = next.AcquireAsync(Some.LockRequest(3, wait: 20) with { ReentrancyScope = scope }).AsTask();
        await next.LoadAsync();
        var renewed = await next.RenewAsync(second.Grant!.LeaseId, TimeSpan.FromSeconds(30));

        Assert.Equal(RenewOutcome.Renewed, renewed.Outcome);
        Assert.Equal(1, next.Snapshot(withWaiters: false).WaiterCount);
        await next.CancelAsync(Some.Request(3));
        Assert.Equal(LockOutcome.Ended, (await writer.Soon()).Outcome);
    }

    private static LockRequest Read(int number) => Some.LockRequest(number) with { Mode = LockMode.Shared };

    private static ActorTable Table(SimClock clock, SharedLeaseStore store) => new(
        LockLimits.Default, store, LockActor.Memory, clock, new ProcessMonitor(clock))
    {
        Service = 7,
    };
}
