using LockActors.TestKit;

namespace LockActors.Engine.Tests;

public class MigrationTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Migration_OfAQueue_KeepsItsOrderAndWhatEachHasWaited()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0);
        _rig.Acquire(3, wait: 60, hold: 0);
        _rig.Advance(1);

        _rig.Migrate(seconds: 0.5, clocksDiffer: 5_000);

        var waiters = _rig.Snapshot().Waiters;
        Assert.Equal([TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)], waiters.Select(waiter => waiter.WaitedFor));
        Assert.Equal([TimeSpan.FromSeconds(59), TimeSpan.FromSeconds(59)], waiters.Select(waiter => waiter.WaitLeft));
        _rig.Acquire(3, wait: 60, hold: 0).To(3, AnswerKind.Queued);
        Assert.Equal(3, _rig.Acquire(4, wait: 60, hold: 0).To(4, AnswerKind.Queued).Position);
        _rig.Release(1).To(2, AnswerKind.Granted);
        _rig.Release(2).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Migration_OfAHeldLock_LetsItsHolderGoOnWithTheSameToken()
    {
        var granted = _rig.Acquire(1, ttl: 10).Only(AnswerKind.Granted);
        _rig.Advance(4);

        _rig.Migrate();

        var holder = _rig.Snapshot().Holder!;
        Assert.Equal((granted.Token, TimeSpan.FromSeconds(4)), (holder.Token, holder.HeldFor));
        _rig.Renew(1, ttl: 10).Only(AnswerKind.Renewed);
        _rig.Release(1).Only(AnswerKind.Released);
        Assert.True(_rig.Acquire(2).Only(AnswerKind.Granted).Token > granted.Token);
    }

    /// <summary>It had the lease when the key came here, and restarted empty since.</summary>
    [Fact]
    public void Migration_OfAHeldLock_WhoseStoreLosesItThen_RewritesTheLease()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1, ttl: 30);
        rig.Placed();
        rig.Acquire(2, wait: 60);
        rig.Migrate();
        Assert.Equal((StoreVerb.Extend, TimeSpan.Zero), (rig.Effect.Verb, rig.Effect.Ttl));

        rig.Refused(StoreRefusalKind.Absent);

        Assert.Equal(StoreVerb.Extend, rig.Effect.Verb);
        Assert.True(rig.Effect.Ttl > TimeSpan.FromSeconds(20));
        rig.Placed();
        rig.Renew(1);
        rig.Placed().Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Migration_OfAHeldLock_EndsItNoEarlierThanTheHoldersValidity()
    {
        var granted = _rig.Acquire(1, ttl: 10).Only(AnswerKind.Granted);
        _rig.Advance(4);
        _rig.Migrate(seconds: 2);
        _rig.Acquire(2, wait: 60);

        _rig.AdvanceTo(granted.ValidUntil());
        Assert.Equal(LockState.Held, _rig.Snapshot().State);
        Assert.Single(_rig.Advance(4), answer => answer.Kind == AnswerKind.Granted);
    }

    [Fact]
    public void Migration_OfAPushedGrant_LeavesItToBeConfirmed()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0, confirm: true);
        _rig.Release(1);
        Assert.False(_rig.Snapshot().Holder!.Confirmed);

        _rig.Migrate();
        Assert.False(_rig.Snapshot().Holder!.Confirmed);
        _rig.Confirm(2).Only(AnswerKind.Renewed);

        _rig.Advance(20);
        Assert.Equal(LockState.Held, _rig.Snapshot().State);
    }

    [Fact]
    public void Migration_OfAPushedGrantNeverConfirmed_CostsTheNextTheWindow()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0, confirm: true);
        _rig.Release(1);
        _rig.Advance(0.1);
        _rig.Acquire(3, wait: 60, hold: 0);

        _rig.Migrate();

        Assert.Single(_rig.Advance(2.1), answer => answer.Request == Some.Request(3));
    }

    [Fact]
    public void Migration_LeavesTheOrderAsItIs_WhateverAPollSaysOfItsWait()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0);
        _rig.Acquire(3, wait: 60, hold: 0);

        _rig.Migrate();

        _rig.Advance(0.1);
        Assert.Equal(2, _rig.Acquire(3, wait: 60, hold: 0, waited: 30).Only(AnswerKind.Queued).Position);
        _rig.Release(1).To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Migration_AfterARequestEnded_StillReportsThat()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0);
        _rig.Cancel(2);
        _rig.Revoke();

        _rig.Migrate();

        Assert.Equal(EndReason.Cancelled, _rig.Acquire(2, wait: 60).Only(AnswerKind.Ended).Reason);
        Assert.Equal(EndReason.Revoked, _rig.Renew(1).Only(AnswerKind.Lost).Reason);
    }

    [Fact]
    public void Migration_OfAReenteredLock_KeepsAllItsHolds()
    {
        _rig.Acquire(1, scope: "a");
        _rig.Acquire(2, scope: "a");

        _rig.Migrate();

        Assert.Equal(2, _rig.Snapshot().Holder!.HoldCount);
        _rig.Release(1, hold: 1).Only(AnswerKind.Released);
        _rig.Release(1, hold: 2).Only(AnswerKind.Released);
        Assert.Equal(LockState.Free, _rig.Snapshot().State);
    }

    [Fact]
    public void Migration_WhileALeaseWriteIsUnderWay_LetsItEndAndStartsNoOther()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1, wait: 60, hold: 0);
        rig.Acquire(2, wait: 60, hold: 0);
        rig.Machine.Drain(rig.Moment, movesOn: true);

        rig.Placed().To(1, AnswerKind.Granted);
        rig.Release(1);

        Assert.Equal((StoreVerb.Remove, Some.Lease(1)), (rig.Effect.Verb, rig.Effect.Lease));
        rig.Placed();
        rig.Migrate();
        Assert.Equal((StoreVerb.Place, Some.Lease(2)), (rig.Effect.Verb, rig.Effect.Lease));
    }

    [Fact]
    public void Migration_AnswersOpenCallsThatTheyAreQueuedAndKeepsTheirPositions()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60);
        _rig.Acquire(3, wait: 60);

        var answers = _rig.Machine.Drain(_rig.Moment, movesOn: true).Answers.ToArray();
        _rig.Migrate();

        Assert.Equal([AnswerKind.Queued, AnswerKind.Queued], answers.Select(answer => answer.Kind));
        Assert.Equal(2, _rig.Snapshot().WaiterCount);
        _rig.Release(1).To(2, AnswerKind.Granted);
    }

    /// <summary>Redis and the silo of a key restart together, and the store comes back empty.</summary>
    [Fact]
    public void Migration_WhileTheStoreLosesData_LetsNoSecondHolderIn()
    {
        var granted = _rig.Acquire(1, ttl: 10).Only(AnswerKind.Granted);

        _rig.Migrate(seconds: 1, storeLostData: true);

        _rig.Acquire(2).Only(AnswerKind.Busy);
        _rig.Renew(1).Only(AnswerKind.Renewed);
        _rig.Release(1).Only(AnswerKind.Released);
        Assert.True(_rig.Acquire(2).Only(AnswerKind.Granted).Token > granted.Token);
    }

    /// <summary>The store did not answer in time when it was to remove the lease.</summary>
    [Fact]
    public void Migration_OfALeaseThatIsOverAndStillStored_LeavesTheKeyFree()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1);
        rig.Placed();
        rig.Release(1);
        var left = rig.Leave();
        rig.TakeOver(left);

        rig.Load(
            new RestoredLease
            {
                Lease = Some.Lease(1),
                Token = left.Fence,
                Request = Some.Request(1),
                Left = TimeSpan.FromSeconds(20),
            },
            left.Fence.Value);

        Assert.Equal((StoreVerb.Remove, Some.Lease(1)), (rig.Effect.Verb, rig.Effect.Lease));
    }
}
