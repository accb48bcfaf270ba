using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The store may have lost its latest writes.</summary>
public class DataLossTests
{
    private readonly Rig _rig = Rig.OnStore();

    [Fact]
    public void Lease_IsInDoubtUntilItIsWrittenAgain()
    {
        _rig.Acquire(1);
        _rig.Placed();

        _rig.Reclaim();

        Assert.Equal((StoreVerb.Extend, true), (_rig.Effect.Verb, _rig.Machine.MayHaveLostLease));
        _rig.Placed();
        Assert.False(_rig.Machine.MayHaveLostLease);
    }

    [Fact]
    public void Lease_ThatCannotBeRestored_IsReportedToItsClientAtOnce()
    {
        var client = new Listener();
        _rig.Acquire(Some.LockRequest(1) with { LossListener = client });
        _rig.Placed();
        _rig.Reclaim();

        var told = Assert.Single(_rig.Refused(StoreRefusalKind.HeldByOther), answer => answer.Caller == client);

        Assert.Equal((AnswerKind.Ended, Some.Lease(1)), (told.Kind, told.Lease));
    }

    [Fact]
    public void Lease_WhoseRenewalPrecededTheLoss_IsReportedIfItCannotBeRestored()
    {
        var client = new Listener();
        _rig.Acquire(Some.LockRequest(1) with { LossListener = client });
        _rig.Placed();
        _rig.Renew(1);
        _rig.Reclaim();
        _rig.Placed().Only(AnswerKind.Renewed);

        Assert.Single(_rig.Refused(StoreRefusalKind.HeldByOther), answer => answer.Caller == client);
    }

    [Fact]
    public void RecoveredLease_WhoseClaimPrecededTheLoss_IsRestored()
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Load(Rig.Foreign, fence: 70);
        rig.Renew(Rig.Foreign.Lease);
        rig.Reclaim();

        rig.Placed().Only(AnswerKind.Renewed);

        Assert.Equal((StoreVerb.Extend, true), (rig.Effect.Verb, rig.Machine.MayHaveLostLease));
    }

    [Fact]
    public void Lease_WhoseRemovalPrecededTheLoss_IsRemovedAgain()
    {
        _rig.Acquire(1);
        _rig.Placed();
        _rig.Release(1);
        _rig.Reclaim();

        _rig.Placed();

        Assert.Equal((StoreVerb.Remove, Some.Lease(1)), (_rig.Effect.Verb, _rig.Effect.Lease));
    }

    [Fact]
    public void Lease_ThatWasReleasedAfterItsRestoreHadFailed_IsRemovedAgainInCaseThatArrives()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Acquire(1);
        rig.Placed();
        rig.Reclaim();
        rig.Failed();
        rig.Release(1);
        rig.Advance(0.1);
        rig.Refused(StoreRefusalKind.Absent);

        rig.Advance(1);

        Assert.Equal((StoreVerb.Remove, Some.Lease(1)), (rig.Effect.Verb, rig.Effect.Lease));
    }

    [Fact]
    public void Lease_ThatWasReleased_IsRemovedAgain()
    {
        _rig.Acquire(1);
        _rig.Placed();
        _rig.Release(1);
        _rig.Placed();

        _rig.Reclaim();

        Assert.Equal((StoreVerb.Remove, Some.Lease(1)), (_rig.Effect.Verb, _rig.Effect.Lease));
        Assert.Equal(Drift.GrantorDeadline(TimeSpan.Zero, TimeSpan.FromSeconds(30)), _rig.Effect.OldLeftAtMost);
    }

    [Fact]
    public void NextLease_MayReplaceTheReleasedOne()
    {
        _rig.Acquire(1);
        _rig.Placed();
        _rig.Release(1);
        _rig.Placed();

        _rig.Acquire(2);
        Assert.Equal(Some.Lease(1), _rig.Effect.LastEnded);
        _rig.Placed();
        _rig.Renew(2);
        Assert.Equal(Some.Lease(1), _rig.Effect.LastEnded);
    }

    /// <summary>Its holder may have renewed it through another process.</summary>
    [Fact]
    public void Lease_ThatExpiredHere_IsNeitherRemovedNorReplaced()
    {
        _rig.Acquire(1);
        _rig.Placed();
        _rig.AdvanceWhileStored(31);

        _rig.Reclaim();
        _rig.Acquire(2);

        Assert.Equal((StoreVerb.Place, default), (_rig.Effect.Verb, _rig.Effect.LastEnded));
    }

    [Theory]
    [InlineData(true, LockState.Free)]
    [InlineData(false, LockState.Held)]
    public void RecoveredLease_IsForgottenOnlyIfItsOwnProcessRestoresIt(bool isStoreShared, LockState expected)
    {
        var rig = new Rig(manualStore: true, durable: true, sharesReaders: isStoreShared);
        rig.Load(Rig.Foreign, fence: 70);

        rig.Reclaim();

        Assert.Equal((expected, StoreVerb.None), (rig.Snapshot().State, rig.Effect.Verb));
    }

    [Fact]
    public void Pause_AfterALostReentrantLease_EndsWithItsLastRelease()
    {
        _rig.Acquire(1, scope: "a");
        _rig.Placed();
        _rig.Acquire(2, scope: "a");
        _rig.Placed();
        _rig.Reclaim();
        _rig.Refused(StoreRefusalKind.Absent);

        _rig.Release(1, hold: 2);
        Assert.Equal(LockState.Paused, _rig.Snapshot().State);
        _rig.Release(1, hold: 1);
        Assert.Equal(LockState.Free, _rig.Snapshot().State);
    }

    [Fact]
    public void Renewal_OfASemaphore_NamesThePermitsToRestore()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Take(1, limit: 5, permits: 3);
        rig.Placed();

        rig.Reclaim();

        Assert.Equal((3, 3), (rig.Effect.Permits, rig.Effect.PermitsInUse));
    }

    private sealed class Listener : ILeaseLossListener
    {
        public void OnLost(LeaseId lease) => Assert.Fail("The machine only names the listener.");
    }
}
