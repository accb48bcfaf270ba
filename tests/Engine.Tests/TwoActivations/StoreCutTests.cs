using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The grain cannot reach the store, while its standby can.</summary>
public sealed class StoreCutTests : GrainAndStandby
{
    public static TheoryData<LockMode> Modes => [.. Enum.GetValues<LockMode>()];

    [Theory]
    [InlineData(false, AnswerKind.Granted)]
    [InlineData(true, AnswerKind.Busy)]
    public void Reentry_WhoseWriteHasFailed_HoldsTheLockOnlyIfRepeatedAndConfirmed(bool isRepeated, AnswerKind rival)
    {
        var lease = Hold(Grain, InScope(1));
        Grain.Acquire(InScope(2));
        Grain.Failed().Only(AnswerKind.Unavailable);
        Pass(0.1);
        Release(Grain, lease, 1);
        if (isRepeated)
        {
            Hold(Grain, InScope(2));
        }

        PassConfirmWindow(Grain);

        Assert.Equal(rival, TryAsRival());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lock_ThatTheStandbyHasReleasedWhileAReentryFailed_IsFreeAtTheGrain(bool isGrantedByGrain)
    {
        var lease = Hold(isGrantedByGrain ? Grain : Standby, InScope(1));
        Renew(Grain, lease);
        Release(Standby, lease, 1);
        Grain.Acquire(InScope(2));
        Grain.Failed().Only(AnswerKind.Unavailable);
        Pass(0.1);
        Key.Run(Grain, static rig => rig.Cancel(2));

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(3)).Kind);
    }

    /// <summary>The failed write has raised the fencing counter, so that does not show a release.</summary>
    [Fact]
    public void Lease_ThatIsEvictedAfterAReentryFailed_PausesGrants()
    {
        Hold(Grain, InScope(1));
        Grain.Acquire(InScope(2));
        Key.Store.Apply(Grain.Effect, Key.Now);
        Grain.Failed().Only(AnswerKind.Unavailable);
        Key.Store.LoseData();
        Pass(0.1);
        Key.Run(Grain, static rig => rig.Cancel(2));

        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3)).Kind);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Upgrade_AfterARenewalThatFailedButWasStored_IsGranted(bool recordsHolders)
    {
        var grain = Key.Start(recordsHolders);
        var lease = Hold(grain, Request(1, LockMode.Upgradeable));
        Key.Now = grain.Now += TimeSpan.FromSeconds(15);
        grain.Renew(lease);
        Key.Store.Apply(grain.Effect, Key.Now);
        grain.Failed().Only(AnswerKind.Unavailable);
        Pass(0.1);

        Assert.Equal(AnswerKind.Granted, Acquire(grain, Upgrade(lease) with { Wait = default, Hold = null }).Kind);
    }

    [Fact]
    public void Reentry_ThatIsCancelledBeforeItsWriteFails_LeavesTheFirstHoldAlone()
    {
        Hold(Grain, InScope(1));
        Grain.Acquire(InScope(2));
        Grain.Cancel(2);
        Grain.Failed();

        PassConfirmWindow(Grain);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void LateRequest_WhoseWaitEndsBeforeTheStandbyHasReadTheStore_IsUnavailable()
    {
        var request = Request(1) with { Wait = TimeSpan.FromSeconds(1), Hold = TimeSpan.FromSeconds(1) };
        Hold(Grain, request);
        Standby.Renew(7);
        Standby.Acquire(Overdue(request));

        Standby.Advance(1).Only(AnswerKind.Unavailable);
    }

    [Fact]
    public void Try_BehindAWaiterWhoseLoadHasFailed_StillJoinsTheLeaseOfTheStandby()
    {
        var waiter = Request(1, LockMode.Semaphore) with { Wait = TimeSpan.FromSeconds(5), Hold = TimeSpan.Zero };
        Hold(Standby, waiter with { Hold = null });
        Pass(0.1);
        Grain.Acquire(waiter, Some.Lease(50));
        Grain.AnswerFrom(Key.Store);
        Assert.Equal(StoreVerb.Load, Grain.Effect.Verb);
        Grain.Failed();
        Pass(0.1);
        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(2, LockMode.Semaphore)).Kind);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Revoke_WhoseLoadFails_HasAnUnknownOutcome(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));

        Grain.Revoke();

        Grain.Failed().Only(AnswerKind.Unavailable);
        Renew(Standby, lease);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Revoke_WhoseRemovalFails_HasAnUnknownOutcomeAndIsRetried(LockMode mode)
    {
        Hold(Grain, Request(1, mode));
        Grain.Revoke();
        Grain.AnswerFrom(Key.Store);

        Grain.Failed().Only(AnswerKind.Unavailable);

        Pass(1);
        Key.Run(Grain, static rig => rig.Expire());
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Revoke_AfterAFailedRenewal_SucceedsOnlyWhenTheStoreHasIt()
    {
        Grain.Renew(Hold(Grain, Request(1)));
        Grain.Failed();
        Pass(1);

        Assert.Empty(Grain.Revoke());

        Grain.AnswerFrom(Key.Store).Only(AnswerKind.Revoked);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Revoke_OfASharedLeaseThatWasClaimedAfterItsLoad_DoesNotReportSuccess(bool recordsHolders)
    {
        var (grain, standby) = (Key.Start(recordsHolders), Key.Start(recordsHolders));
        var grant = Acquire(grain, Request(1, LockMode.Shared));
        grain.Revoke(grant.Token);
        grain.AnswerFrom(Key.Store);
        Renew(standby, grant.Lease);

        Key.Run(grain, static _ => []).Only(AnswerKind.Unavailable);

        Assert.NotEqual(AnswerKind.Unavailable, Key.Ask(grain, rig => rig.Revoke(grant.Token)));
        Assert.Equal(AnswerKind.Lost, Key.Ask(standby, rig => rig.Renew(grant.Lease)));
    }

    [Fact]
    public void Revoke_WhoseLeaseIsLoadedAgainUnderANewId_DoesNotReportSuccess()
    {
        var known = Hold(Grain, Request(1, LockMode.Shared));
        Grain.Renew(known);
        Grain.Failed();
        var other = Hold(Standby, Request(2, LockMode.Shared));
        Grain.Renew(other);
        Grain.Revoke();

        var answers = Key.Run(Grain, static _ => []).Select(static answer => answer.Kind);

        Assert.Equivalent(new[] { AnswerKind.Renewed, AnswerKind.Unavailable }, answers, strict: true);
    }

    [Fact]
    public void Revoke_OfATokenThatOnlyTheStandbyKnows_IsNotDeniedFromMemory()
    {
        var first = Hold(Grain, Request(1));
        Grain.Renew(first);
        Grain.Failed();
        Release(Standby, first, 1);
        var token = Acquire(Standby, Request(2)).Token;

        Assert.Empty(Grain.Revoke(token));

        Grain.Failed().Only(AnswerKind.Unavailable);
    }

    [Fact]
    public void Revoke_OfALeaseOfThisProcess_SucceedsWithoutTheStore()
    {
        Hold(Grain, Request(1) with { IsInProcess = true });
        Grain.Revoke();
        Grain.Failed();

        Grain.Failed().Only(AnswerKind.Revoked);
    }

    /// <summary>A silo that was declared dead writes no new lease, but still removes one.</summary>
    [Fact]
    public void Release_WhoseWriteForTheNextWaiterKeepsFailing_IsWrittenByItself()
    {
        var lease = Hold(Grain, Request(1));
        Grain.Acquire(Request(2) with { Wait = TimeSpan.FromMinutes(1) });
        Grain.Release(lease);
        Grain.Failed();
        Grain.Advance(0.05);
        Grain.Failed();

        Grain.Advance(0.1);

        Assert.Equal((StoreVerb.Remove, lease), (Grain.Effect.Verb, Grain.Effect.Lease));
    }

    /// <summary>The failed write has proposed a token above the counter that the standby leaves.</summary>
    [Theory]
    [InlineData(true, AnswerKind.Granted)]
    [InlineData(false, AnswerKind.Busy)]
    public void Lease_ThatIsGoneAfterAFailedWrite_IsFreeOnlyIfTheStandbyHasEndedIt(bool isReleased, AnswerKind answer)
    {
        var lease = Hold(Grain, Request(1, LockMode.Semaphore));
        Pass(1);
        Grain.Acquire(Request(2, LockMode.Semaphore));
        if (isReleased)
        {
            Release(Standby, lease, 1);
        }
        else
        {
            Key.Store.Apply(Grain.Effect, Key.Now);
            Key.Store.LoseData();
        }

        Grain.Failed();
        Pass(1);
        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal(answer, Acquire(Grain, Request(3)).Kind);
    }

    [Fact]
    public void Try_ThatFitsAndWaitsBehindAFailedVerification_IsNotRefused()
    {
        Hold(Grain, Request(1, LockMode.Semaphore));
        Grain.Acquire(Request(2));
        Grain.Acquire(Request(3, LockMode.Semaphore));

        var answers = Grain.Failed();

        answers.To(2, AnswerKind.Busy);
        answers.To(3, AnswerKind.Unavailable);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, false, true)]
    [InlineData(LockMode.Exclusive, true, false)]
    [InlineData(LockMode.Shared, true, true)]
    public void Release_ThatCannotBeWritten_MayBeRepeatedUnlessItHadHolds(LockMode mode, bool hasScope, bool mayRepeat)
    {
        Grain.Release(Hold(Grain, (hasScope ? InScope(1) : Request(1)) with { Mode = mode }));
        Answer[] answers = [];
        while (answers is [])
        {
            answers = Grain.Failed();
        }

        var released = answers.Only(AnswerKind.Released);
        Assert.Equal((true, mayRepeat), (released.AwaitsStore, released.IsIdempotent));
    }

    [Theory]
    [InlineData(false, AnswerKind.Granted, AnswerKind.Unavailable)]
    [InlineData(true, AnswerKind.Busy, AnswerKind.Busy)]
    public void Try_ThatIsRepeatedDuringItsStoreCall_IsRefusedOnAllCallsOrOnNone(
        bool isHeld, AnswerKind last, AnswerKind earlier)
    {
        if (isHeld)
        {
            Hold(Grain, Request(2));
        }

        for (var calls = 0; calls < 3; calls++)
        {
            Assert.Empty(Grain.Acquire(Request(1)));
        }

        var answers = Grain.AnswerFrom(Key.Store).OrderBy(static answer => answer.Call.Value);
        Assert.Equal([earlier, earlier, last], answers.Select(static answer => answer.Kind));
    }
}
