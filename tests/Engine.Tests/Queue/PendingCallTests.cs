namespace LockActors.Engine.Tests;

/// <summary>Calls that arrive while the store is being asked. Each gets its own answer.</summary>
public class PendingCallTests
{
    private readonly Rig _rig = Rig.OnStore();

    [Fact]
    public void Renewal_BehindOneThatFails_GetsItsOwnAttempt()
    {
        RenewTwice();

        _rig.Failed().Only(AnswerKind.Unavailable);

        _rig.Placed().Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Renewal_BehindOneThatIsRefused_IsLostToo()
    {
        RenewTwice();

        var answers = _rig.Refused(StoreRefusalKind.HeldByOther);

        Assert.Equal([AnswerKind.Lost, AnswerKind.Lost], answers.Select(static answer => answer.Kind));
    }

    [Fact]
    public void TryUpgrade_WhenTheStoreFails_IsUnavailableAndTheReadLeaseIsWrittenAgain()
    {
        var shared = BeginUpgrade(wait: 0).Old;

        _rig.Failed().To(2, AnswerKind.Unavailable);

        Assert.Equal((StoreVerb.Extend, shared), (_rig.Effect.Verb, _rig.Effect.Lease));
    }

    [Fact]
    public void Upgrade_ThatIsCancelledWhileItIsWritten_IsUndone()
    {
        var upgrade = BeginUpgrade(wait: 60);
        _rig.Cancel(2);

        _rig.Placed();

        Assert.Equal((upgrade.Old, upgrade.Lease), (_rig.Effect.Lease, _rig.Effect.Old));
        Assert.Equal(LockMode.Upgradeable, _rig.Snapshot().Holder!.Mode);
    }

    [Fact]
    public void Upgrade_WhoseReaderReleasesWhileItIsWritten_LeavesNoLease()
    {
        var upgrade = BeginUpgrade(wait: 60);
        _rig.Release(upgrade.Lease);

        _rig.Placed();
        _rig.Refused(StoreRefusalKind.HeldByOther);

        Assert.Equal((StoreVerb.Remove, upgrade.Lease), (_rig.Effect.Verb, _rig.Effect.Lease));
    }

    [Fact]
    public void TryAcquire_OfAPermitWhenTheStoreFails_IsUnavailable()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Take(1, limit: 2);
        rig.Placed();
        rig.Take(2, limit: 2);

        rig.Failed().To(2, AnswerKind.Unavailable);
    }

    [Fact]
    public void Refusal_ThatCannotAnswerItsCall_CountsAsAFailure()
    {
        _rig.Acquire(1);

        _rig.Refused(StoreRefusalKind.OtherLimit, fence: 3).To(1, AnswerKind.Unavailable);
    }

    [Fact]
    public void Reader_ThatCancelsAfterItsGrant_IsRemovedFromTheStore()
    {
        _rig.Read(1);
        _rig.Placed();

        _rig.Cancel(1);

        Assert.Equal(StoreVerb.Remove, _rig.Effect.Verb);
    }

    [Fact]
    public void Machine_WhileALeaseIsHeldOrLeftInTheStore_IsNeverIdle()
    {
        _rig.Acquire(1);
        Assert.False(_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero));
        _rig.Placed();
        Assert.False(_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero));
        _rig.Release(1);
        _rig.Failed();
        Assert.Equal((false, true), (_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero), _rig.Machine.OwesStore));

        _rig.Advance(1);
        _rig.Placed();

        Assert.Equal((true, false), (_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero), _rig.Machine.OwesStore));
    }

    private void RenewTwice()
    {
        _rig.Acquire(1);
        _rig.Placed();
        _rig.Renew(1);
        _rig.Renew(1);
    }

    private StoreEffect BeginUpgrade(double wait)
    {
        _rig.Acquire(1, mode: LockMode.Upgradeable);
        _rig.Upgrade(_rig.Placed().Only(AnswerKind.Granted), 2, wait);
        return _rig.Effect;
    }
}
