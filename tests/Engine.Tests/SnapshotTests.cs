using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>What an operator sees of a lock.</summary>
public class SnapshotTests
{
    [Fact]
    public void Permits_AreShownOnlyForASemaphore()
    {
        var (semaphore, exclusive) = (new Rig(), new Rig());
        semaphore.Take(1, limit: 5, permits: 3);
        exclusive.Acquire(1);

        Assert.Equal((3, 0), (semaphore.Snapshot().Holder!.Permits, exclusive.Snapshot().Holder!.Permits));
    }

    [Fact]
    public void Summary_CountsHoldersAndWaitersWithoutListingThem()
    {
        var rig = new Rig();
        rig.Read(1);
        rig.Read(2);
        rig.Acquire(3, wait: 60);

        var summary = rig.Machine.Snapshot(Some.Key, rig.Now, withWaiters: false);

        Assert.Equal((2, 1, false), (summary.HolderCount, summary.WaiterCount, summary.IsHeldElsewhere));
        Assert.Equal((1, 0), (summary.Holders.Count, summary.Waiters.Count));
    }

    [Fact]
    public void Lease_ThatRunsOutWhileItsExtensionIsInFlight_IsNotShownAsFree()
    {
        var rig = Rig.OnStore();
        rig.Acquire(1);
        rig.Placed();
        rig.Advance(29);
        rig.Renew(1);

        rig.Freeze(2);

        Assert.Equal(LockState.Paused, rig.Snapshot().State);
        rig.Placed().Only(AnswerKind.Renewed);
        Assert.Equal(LockState.Held, rig.Snapshot().State);
    }

    [Fact]
    public void Lease_ThatRunsOutAfterItsExtensionHasFailed_IsNotShownAsFree()
    {
        var rig = Rig.OnStore();
        rig.Acquire(1);
        rig.Placed();
        rig.Renew(1);
        rig.Failed();

        rig.Freeze(31);

        Assert.Equal(LockState.Paused, rig.Snapshot().State);
    }

    [Fact]
    public void Lease_ThatHasExpiredBeforeItsTimerFired_IsNotShown()
    {
        var rig = new Rig();
        rig.Acquire(1);
        rig.Acquire(2, wait: 10);

        rig.Freeze(31);

        var shown = rig.Snapshot();
        Assert.Equal((LockState.Free, 0, TimeSpan.Zero), (shown.State, shown.HolderCount, shown.Waiters[0].WaitLeft));
        Assert.True(rig.Machine.IsInUse(rig.Now));
    }

    [Fact]
    public void Ages_AreThoseOfTheOldestHolderAndWaiter()
    {
        var rig = new Rig();
        Assert.Equal((default, false), (rig.Machine.Ages(rig.Now), rig.Machine.IsInUse(rig.Now)));
        rig.Acquire(1);
        rig.Advance(2);
        rig.Acquire(2, wait: 60);

        rig.Advance(3);

        Assert.Equal((TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(3)), rig.Machine.Ages(rig.Now));
    }

    [Fact]
    public void Waiter_WhoseLeaseIsBeingWritten_IsStillFirstInTheQueue()
    {
        var rig = Rig.OnStore();
        rig.Acquire(1);
        rig.Placed();
        rig.Acquire(Some.LockRequest(2, wait: 60, holder: "first"));
        rig.Acquire(Some.LockRequest(3, wait: 60, holder: "second"));

        rig.Release(1);

        Assert.Equal((LockState.Granting, 2), (rig.Snapshot().State, rig.Snapshot().WaiterCount));
        Assert.Equal(["first", "second"], rig.Snapshot().Waiters.Select(static waiter => waiter.Name));
    }

    [Fact]
    public void Lock_WhileItsStoreFails_IsPausedOnlyIfARequestWaits()
    {
        var rig = Rig.OnStore();
        rig.Acquire(1, wait: 60);
        rig.Failed();
        Assert.Equal(LockState.Paused, rig.Snapshot().State);

        rig.Cancel(1);

        Assert.Equal(LockState.Free, rig.Snapshot().State);
    }

    [Fact]
    public void Lock_ThatAThirdPartyHeld_IsShownSoOnlyWhileThatIsKnown()
    {
        var rig = Rig.OnStore();
        rig.Acquire(1);
        rig.RefusedForThirdParty();
        Assert.Equal(LockState.HeldOutside, rig.Snapshot().State);

        rig.Advance(1);

        Assert.Equal(LockState.Free, rig.Snapshot().State);
    }

    [Fact]
    public void Readers_OfSeveralProcesses_AreListedOldestFirst()
    {
        var (rig, other) = (new Rig(), new Rig());
        other.Read(7);
        var stored = other.Leave().Lease! with { Holder = HolderName.Parse("elsewhere") };
        rig.Advance(5);
        var before = rig.Machine.Snapshot(Some.Key, rig.Now, [stored]);
        rig.Acquire(Some.LockRequest(1, holder: "here") with { Mode = LockMode.Shared });
        rig.Acquire(2, wait: 60);

        var both = rig.Machine.Snapshot(Some.Key, rig.Now, [stored]);

        Assert.Equal((LockState.Held, 1, true), (before.State, before.HolderCount, before.IsHeldElsewhere));
        Assert.Equal((2, 1, false), (both.HolderCount, both.Waiters.Count, both.IsHeldElsewhere));
        Assert.Equal(["elsewhere", "here"], both.Holders.Select(static holder => holder.Name));
    }

    [Fact]
    public void Lease_ThatAnotherProcessHasRenewed_IsShownOnceWithItsNewTime()
    {
        var rig = new Rig(durable: true);
        rig.Load(Rig.Foreign, fence: 70);

        var shown = rig.Machine.Snapshot(Some.Key, rig.Now, [Rig.Foreign with { Left = TimeSpan.FromSeconds(50) }]);

        Assert.Equal((50, true), (Assert.Single(shown.Holders).ExpiresIn.TotalSeconds, shown.IsHeldElsewhere));
    }

    [Fact]
    public void Callers_ThatWaitInTheirClients_AreCountedOnceForEachClient()
    {
        var rig = new Rig();
        rig.Acquire(1);
        rig.Acquire(Some.LockRequest(2, wait: 60) with { Backlog = new Backlog(1, 10) });
        rig.Acquire(Some.LockRequest(3, wait: 60) with { Backlog = new Backlog(1, 20) });
        rig.Acquire(Some.LockRequest(4, wait: 60) with { Backlog = new Backlog(2, 100) });
        Assert.Equal((120, 123), (rig.Snapshot().WaitingOnSilos, rig.Snapshot().WaiterCount));

        rig.Acquire(Some.LockRequest(4, wait: 60) with { Backlog = new Backlog(2, 200) });
        rig.Cancel(2);
        Assert.Equal(220, rig.Snapshot().WaitingOnSilos);

        rig.Cancel(3);
        Assert.Equal(200, rig.Snapshot().WaitingOnSilos);
    }

    private sealed record Backlog(long Id, int Count) : IClientBacklog;
}
