using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A renewal at a standby waits for a load, during which the deadline in the standby's memory passes. The
/// grain has claimed and extended the lease.</summary>
public sealed class RenewalDuringLoadTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public void Renewal_OfALeaseThatWasRenewedElsewhere_Succeeds(LockMode mode)
    {
        RefuseRenewalAfterDeadline(mode);

        var answer = Key.Ask(Standby, rig => [.. rig.Expire(), .. rig.AnswerFrom(Key.Store)]);

        Assert.Equal(AnswerKind.Renewed, answer);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public void Renewal_WhenTheLoadFails_IsUnavailable(LockMode mode)
    {
        RefuseRenewalAfterDeadline(mode);

        Assert.Equal(AnswerKind.Unavailable, Key.Ask(Standby, static rig => rig.Failed()));
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public void Renewal_WhenTheLeaseHasExpiredInTheStore_IsLost(LockMode mode)
    {
        RefuseRenewalAfterDeadline(mode);
        Pass(60);

        Assert.Equal(AnswerKind.Lost, Key.Ask(Standby, rig => rig.AnswerFrom(Key.Store)));
        Assert.Equal(AnswerKind.Granted, Acquire(Standby, Request(2)).Kind);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public void Renewal_ThatWaitsForTheLoadOfAnotherCall_Succeeds(LockMode mode)
    {
        RenewDuringAnotherLoad(HoldAndRenewAtGrain(mode));
        Pass(5);

        var answers = Key.Run(Standby, rig => [.. rig.Expire(), .. rig.AnswerFrom(Key.Store)]);

        Assert.Equal([AnswerKind.Lost, AnswerKind.Renewed], answers.Select(static answer => answer.Kind));
    }

    [Fact]
    public void Renewal_ThatWaitsForAnUpgradeInFlight_Succeeds()
    {
        var reader = Hold(Standby, Request(1, LockMode.Upgradeable));
        Pass(28);
        Standby.Acquire(Upgrade(reader));
        Assert.Equal(StoreVerb.Replace, Standby.Effect.Verb);
        Renew(Grain, reader);
        Standby.Renew(reader);
        var renewal = Standby.LastCall;
        Pass(4);

        var answers = Key.Run(Standby, rig => [.. rig.Expire(), .. rig.AnswerFrom(Key.Store)]);

        Assert.Equal(AnswerKind.Renewed, Assert.Single(answers, answer => answer.Call.Value == renewal).Kind);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public void Renewal_ThatWaitsUntilALaterHolderHasComeAndGone_IsLost(LockMode mode)
    {
        RenewDuringAnotherLoad(Hold(Standby, Request(1, mode)));
        Pass(31);
        Release(Grain, Hold(Grain, Request(2)), 2);

        var answers = Key.Run(Standby, rig => rig.AnswerFrom(Key.Store));

        Assert.Equal([AnswerKind.Lost, AnswerKind.Lost], answers.Select(static answer => answer.Kind));
    }

    [Fact]
    public void Renewal_OfAHoldThatWasConfirmedElsewhere_Succeeds()
    {
        var lease = Acquire(Standby, Overdue(InScope(1))).Lease;
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease, InScope(1).Id)));
        Standby.Renew(lease);
        Pass(5);

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Standby, rig => rig.AnswerFrom(Key.Store)));
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public void Renewal_WhenDataIsLostBetweenItsRefusalAndTheLoad_RestoresTheLease(LockMode mode)
    {
        Standby.Renew(HoldAndRenewAtGrain(mode));
        Standby.AnswerFrom(Key.Store);
        Key.GoBackTo(new());

        var answer = Key.Ask(Standby, rig => [.. rig.Reclaim(), .. rig.AnswerFrom(Key.Store)]);

        Assert.Equal(AnswerKind.Renewed, answer);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    private void RenewDuringAnotherLoad(LeaseId lease)
    {
        Standby.Renew(Some.Lease(7));
        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
        Standby.Renew(lease);
    }

    private void RefuseRenewalAfterDeadline(LockMode mode)
    {
        Standby.Renew(HoldAndRenewAtGrain(mode));
        Pass(5);
        Assert.Empty(Standby.AnswerFrom(Key.Store));
        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
    }

    /// <returns>A lease that has 21 s left in the store, and 1 s in the standby's memory.</returns>
    private LeaseId HoldAndRenewAtGrain(LockMode mode)
    {
        var lease = Hold(Standby, mode == LockMode.Exclusive ? InScope(1) : Request(1, mode));
        Pass(20);
        Renew(Grain, lease);
        Pass(9);
        return lease;
    }
}
