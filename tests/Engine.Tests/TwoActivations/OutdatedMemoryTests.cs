namespace LockActors.Engine.Tests;

/// <summary>No answer comes from memory that the other activation may have outdated.</summary>
public sealed class OutdatedMemoryTests : GrainAndStandby
{
    public static TheoryData<LockMode> Modes => [.. Enum.GetValues<LockMode>()];

    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_OfALeaseWhoseRequestTimedOutDuringAPause_Succeeds(LockMode mode)
    {
        var request = Request(1, mode) with { Wait = TimeSpan.FromSeconds(3), Hold = TimeSpan.FromSeconds(3) };
        Grain.Acquire(request);
        Key.Store.Apply(Grain.Effect, Key.Now);
        var lease = Hold(Standby, Overdue(request));
        Key.Now += TimeSpan.FromSeconds(7);
        Key.Run(Grain, static rig => [.. rig.Failed(), .. rig.Expire()]);

        Renew(Grain, lease);
    }

    [Theory]
    [InlineData(true, AnswerKind.Granted)]
    [InlineData(false, AnswerKind.Rejected)]
    public void Upgrade_WhoseReaderExpiresInMemory_GoesOnIfItWasRenewedElsewhere(bool isRenewed, AnswerKind expected)
    {
        var reader = Hold(Grain, Request(1, LockMode.Upgradeable) with { Ttl = TimeSpan.FromSeconds(2) });
        var other = Hold(Grain, Request(3, LockMode.Shared) with { Ttl = TimeSpan.FromSeconds(2) });
        var wait = TimeSpan.FromSeconds(20);
        Assert.Empty(Key.Run(
            Grain, rig => rig.Acquire(Upgrade(reader) with { Wait = wait, Hold = wait, AlwaysConfirms = false })));
        Renew(Standby, isRenewed ? reader : other);
        Pass(3);

        Assert.Equal(expected, Key.Ask(Grain, static rig => rig.Expire()));
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Confirmation_OfALeaseThatWasRevokedElsewhere_Fails(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));
        Renew(Standby, lease);
        Key.Run(Standby, static rig => rig.Revoke());

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Confirm(lease)));
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Try_AfterAReleaseElsewhere_IsGranted(LockMode mode)
    {
        Release(Standby, Hold(Grain, Request(1, mode)), 1);

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(2)).Kind);
    }

    [Fact]
    public void Try_AfterACachedLeaseWasReturnedElsewhere_IsGrantedWhenItsRecallHasTimedOut()
    {
        Release(Standby, Hold(Grain, Request(1) with { MayKeep = true, Caller = new object() }), 1);
        Assert.Empty(Key.Run(Grain, static rig => rig.Acquire(Request(2))));

        Key.Now = Grain.Deadline;

        Key.Run(Grain, static rig => rig.Expire()).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Try_AfterAReturnedSharedLeaseHasEndedElsewhere_IsGranted()
    {
        var lease = Hold(Standby, Request(1, LockMode.Shared));
        Grain.Confirm(lease, hold: default);
        Grain.AnswerFrom(Key.Store);
        Release(Key.Start(), lease, 1);
        Key.Now += TimeSpan.FromSeconds(1);
        var other = Key.Start();
        Release(other, Hold(other, Request(2)), 2);
        Key.Run(Grain, static _ => []);

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(3)).Kind);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Try_AfterTheMigrationOfALeaseThatHasEndedElsewhere_IsGranted(LockMode mode)
    {
        Release(Standby, Hold(Grain, Request(1, mode)), 1);
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        Assert.Equal(AnswerKind.Granted, Acquire(next, Request(2)).Kind);
    }

    /// <summary>The grain has proposed a token above the fencing counter, in a write that the lease has refused.
    /// </summary>
    [Fact]
    public void Try_AfterTheMigrationOfAClaimedLeaseThatHasEndedElsewhere_IsGranted()
    {
        var lease = Hold(Standby, Request(1));
        Pass(0.1);
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(2)).Kind);
        Renew(Grain, lease);
        Release(Standby, lease, 1);
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        Assert.Equal(AnswerKind.Granted, Acquire(next, Request(3)).Kind);
    }

    [Fact]
    public void Try_ThatWasJoiningWhenItsActivationStopped_IsNotRefused()
    {
        Renew(Standby, Hold(Grain, Request(1, LockMode.Shared)));
        Grain.Acquire(Request(2, LockMode.Shared));

        Key.Run(Grain, static rig => rig.Drain()).To(2, AnswerKind.Unavailable);
    }

    /// <summary>The call is not late, or its caller sends no time.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RepeatedWait_OfARequestThatWasGrantedElsewhere_GetsThatGrant(bool sendsTime)
    {
        var request = Request(1) with { AlwaysConfirms = sendsTime, Wait = TimeSpan.FromMinutes(1) };
        var lease = Hold(Standby, request);

        Assert.Equal(lease, Acquire(Grain, request).Lease);
    }

    [Fact]
    public void Try_OfAReaderThatMeetsOneSharedLeaseAfterAnother_JoinsTheSecond()
    {
        Release(Grain, Hold(Grain, Request(1, LockMode.Shared)), 1);
        Pass(1);
        var first = Hold(Standby, Request(2, LockMode.Shared));
        Grain.Acquire(Request(3, LockMode.Shared));
        Grain.AnswerFrom(Key.Store);
        Grain.AnswerFrom(Key.Store);
        Renew(Standby, first);
        Release(Key.Start(), first, 2);
        Pass(1);
        Hold(Key.Start(), Request(4, LockMode.Shared));

        Key.Run(Grain, static _ => []).To(3, AnswerKind.Granted);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public void Lease_ThatTwoActivationsClaimInTurn_DoesNotGrow(LockMode mode)
    {
        Hold(Grain, InScope(1) with { Mode = mode });

        for (var request = 2; request < 40; request++)
        {
            var at = request % 2 == 0 ? Standby : Grain;
            Release(at, Hold(at, InScope(request) with { Mode = mode }), request);
        }

        Assert.InRange(Key.Store.Load(Key.Now).Lease!.Left.TotalSeconds, 30, 32);
    }

    [Fact]
    public void Tries_AtACachedLeaseInUse_VerifyItOnlyOnceForEachRecall()
    {
        Hold(Grain, Request(1) with { MayKeep = true, Caller = new object() });
        for (var request = 2; request < 4; request++)
        {
            Grain.Acquire(Request(request));
            Key.Now = Grain.Deadline;
            Key.Run(Grain, static rig => rig.Expire()).To(request, AnswerKind.Busy);
        }

        Grain.Acquire(Request(4)).Only(AnswerKind.Busy);

        Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
    }

    [Fact]
    public void Reentry_AfterTheLastReleaseElsewhere_GetsANewLease()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Grain, InScope(2));
        Release(Standby, lease, 2);
        Release(Standby, lease, 1);

        Assert.NotEqual(lease, Hold(Grain, InScope(3)));
    }

    [Fact]
    public void Release_OfAHoldThatOnlyTheOtherActivationKnows_EndsIt()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));

        Assert.Equal(1, Release(Grain, lease, 2).HoldsLeft);
    }

    [Fact]
    public void Upgrade_ThatDoesNotWaitForALeaseClaimedElsewhere_IsGranted()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Renew(Standby, lease);

        var answer = Acquire(Grain, Request(2, LockMode.Upgradeable) with { Raises = lease });

        Assert.Equal(AnswerKind.Granted, answer.Kind);
    }

    /// <summary>On grain storage, each claim restarts the time of the holders, so two activations that claimed in turn
    /// would keep an unconfirmed grant alive.</summary>
    [Fact]
    public void Waiter_WhosePollsHaveStopped_DoesNotMakeItsActivationClaimTheLease()
    {
        var lease = Hold(Grain, Request(1, LockMode.Semaphore));
        Key.Run(
            Standby, static rig => rig.Acquire(2, wait: 20, hold: 0.1, mode: LockMode.Semaphore, limit: 2, permits: 2));
        Key.Now += TimeSpan.FromSeconds(0.2);
        Key.Run(Standby, static rig => rig.Expire()).Only(AnswerKind.Queued);
        Renew(Grain, lease);
        var claimed = Key.Store.LeaseAt(Key.Now);
        Key.Now += TimeSpan.FromSeconds(2);

        Key.Run(Standby, static rig => rig.Expire());

        Assert.Equal(claimed, Key.Store.LeaseAt(Key.Now));
    }

    [Fact]
    public void Lease_ThatAStandbyHasReturned_IsRestoredEvenIfItsClaimWasNotAnswered()
    {
        var lease = Hold(Standby, Request(1));
        Grain.Confirm(lease, hold: default);
        Grain.AnswerFrom(Key.Store);
        Grain.Failed();
        Key.GoBackTo(new());
        Key.Now += TimeSpan.FromSeconds(1);

        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(lease, Key.Store.Load(Key.Now).Lease?.Lease);
    }

    [Fact]
    public void Release_OfAnUnknownHoldAfterAFailedWrite_AsksTheStore()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));
        Grain.Renew(lease);
        Grain.Failed();

        Assert.Equal(1, Release(Grain, lease, 2).HoldsLeft);
    }

    [Fact]
    public void Renewal_OfANewerLeaseWhileTheOlderOneIsInDoubt_IsNotReportedAsLost()
    {
        var older = Hold(Standby, Request(1));
        Release(Grain, older, 1);
        var newer = Hold(Grain, Request(2));

        Standby.Renew(newer);
        Standby.AnswerFrom(Key.Store);
        var answers = Key.Run(Standby, static rig => rig.Failed());

        Assert.NotEqual(AnswerKind.Lost, Assert.Single(answers).Kind);
    }

    [Fact]
    public void Release_OfAnUpgradedLockWhoseGrantHasExpiredHere_FreesIt()
    {
        var lease = Acquire(Standby, Overdue(Request(1, LockMode.Upgradeable))).Lease;
        Renew(Grain, lease);
        PassConfirmWindow(Standby);
        Assert.True(Acquire(Grain, Upgrade(lease) with { Wait = TimeSpan.Zero }).Confirmed);

        Release(Standby, lease, 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Renewal_OfAReaderWhoseUpgradeWasUndoneElsewhere_Succeeds()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Upgrade(lease));
        Key.Store.Apply(Grain.Effect, Key.Now);
        Key.Run(Standby, static rig => rig.Cancel(2));
        Grain.Cancel(2);
        Key.Run(Grain, static rig => rig.Failed());

        Renew(Standby, lease);
    }

    [Fact]
    public void Try_AfterAFailedUpgradeAndAReleaseElsewhere_IsGranted()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Upgrade(lease));
        Release(Standby, lease, 1);
        Grain.Cancel(2);
        Key.Run(Grain, static rig => rig.Failed());
        Key.Now += TimeSpan.FromSeconds(1);

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(3)).Kind);
    }
}
