using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>A service keeps its position in a shared store's wait queue for as long as it watches the lock.</summary>
public sealed class OutsideHolderWatchTests
{
    [Fact]
    public async Task Watch_WhenTheAwaitedLeaseEnds_LastsUntilTheWaiterHolds()
    {
        var clock = new SimClock();
        var store = new GatedLeaseStore(clock) { IsDurable = true };
        using var holder = new LocalLockService(new LocalLockOptions { Store = store }, clock);
        using var waiter = new LocalLockService(new LocalLockOptions { Store = store }, clock);
        var held = (await holder.AcquireAsync(Some.Key, Some.LockRequest(1)).Soon()).Grant!;
        var waiting = waiter.AcquireAsync(Some.Key, Some.LockRequest(2, wait: 10)).AsTask();
        await holder.ReleaseAsync(Some.Key, held.LeaseId).Soon();
        var watch = store.OutsideWatch!;
        store.IsGated = true;

        watch();
        await (await store.NextAsync()).AnswerAsync(StoreReply.Refused(StoreRefusalKind.Absent, fence: held.Token));

        var placing = await store.NextAsync();
        Assert.Equal(StoreVerb.Place, placing.Effect.Verb);
        Assert.Same(watch, store.OutsideWatch);
        await placing.GoAsync();
        Assert.True((await waiting.Soon()).IsGranted);
        Assert.Null(store.OutsideWatch);
    }

    /// <summary>Otherwise the next release would reserve the lock for a service that no longer wants it.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Cancel_WhileAStoreCallQueuesTheWaiter_LeavesTheQueueAfterThatCall(int earlierCalls)
    {
        var clock = new SimClock();
        var store = new GatedLeaseStore(clock) { IsDurable = true, IsGated = true };
        using var service = new LocalLockService(new LocalLockOptions { Store = store }, clock);
        store.Contents.TakeFromOutside(TimeSpan.FromMinutes(1), clock.Now);
        var request = Some.LockRequest(1, wait: 10);
        var waiting = service.AcquireAsync(Some.Key, request).AsTask();
        for (var call = 0; call < earlierCalls; call++)
        {
            await (await store.NextAsync()).GoAsync();
            store.OutsideWatch!();
        }

        var placing = await store.NextAsync();
        await service.CancelAsync(Some.Key, request.Id).Soon();
        Assert.Equal(LockOutcome.Ended, (await waiting.Soon()).Outcome);
        var before = store.EndedWatches;

        await placing.GoAsync();

        Assert.Equal((before + 1, null), (store.EndedWatches, store.OutsideWatch));
    }
}
