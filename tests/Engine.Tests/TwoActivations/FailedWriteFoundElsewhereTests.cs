namespace LockActors.Engine.Tests;

/// <summary>The grain does not learn that its write has succeeded. The standby finds the lease, and grants it.
/// </summary>
public sealed class FailedWriteFoundElsewhereTests : GrainAndStandby
{
    [Fact]
    public void Renewal_OfAJoinThatFailsHereAndWasGrantedElsewhere_Succeeds()
    {
        Hold(Grain, Request(1, LockMode.Shared));
        var joining = Request(2, LockMode.Shared);
        Grain.Acquire(joining);
        Key.Store.Apply(Grain.Effect, Key.Now);
        var lease = Hold(Standby, joining);
        Grain.Renew(lease);

        var answers = Key.Run(Grain, static rig => rig.Failed());

        Assert.Equal([AnswerKind.Unavailable, AnswerKind.Renewed], answers.Select(static answer => answer.Kind));
    }

    [Fact]
    public void Renewal_OfAHoldThatReenteredTheWriteOfACancelledRequest_Succeeds()
    {
        Grain.Acquire(InScope(1) with { Wait = TimeSpan.FromSeconds(10) });
        Key.Store.Apply(Grain.Effect, Key.Now);
        Grain.Cancel(1);
        var lease = Hold(Standby, InScope(2));
        Key.Run(Grain, static rig => rig.Failed());
        Pass(0.1);

        Renew(Grain, lease);

        Release(Grain, lease, hold: 2);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    public static TheoryData<LockMode, double> Requests => new()
    {
        { LockMode.Exclusive, 0 },
        { LockMode.Exclusive, 10 },
        { LockMode.Shared, 0 },
        { LockMode.Shared, 10 },
        { LockMode.Semaphore, 10 },
    };

    [Theory]
    [MemberData(nameof(Requests))]
    public void Confirmation_ThatReachesTheGrain_Succeeds(LockMode mode, double wait)
    {
        var request = Request(1, mode) with { Wait = TimeSpan.FromSeconds(wait), Hold = TimeSpan.Zero };
        var grant = GrantAtStandby(request);

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(grant.Lease, request.Id)));

        PassConfirmWindow(Grain);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Release(Grain, grant.Lease, 1);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Confirmation_OfAnotherLease_DoesNotKeepTheWrite()
    {
        GrantAtStandby(Request(1));

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, static rig => rig.Confirm(77)));

        PassConfirmWindow(Grain);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Confirmation_AfterTheRequestWasCancelledAtTheGrain_FailsAndFreesTheLock()
    {
        var request = Request(1) with { Wait = TimeSpan.FromSeconds(10), Hold = TimeSpan.Zero };
        var grant = GrantAtStandby(request);
        Key.Run(Grain, static rig => rig.Cancel(1));

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Confirm(grant.Lease, request.Id)));

        PassConfirmWindow(Grain);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Write_ThatArrivesAfterTheRequestHasReleasedAnEarlierLease_IsRemoved()
    {
        var request = Request(1) with { Wait = TimeSpan.FromSeconds(10), Hold = TimeSpan.Zero };
        var lease = Hold(Standby, request with { Hold = null });
        Pass(0.1);
        Grain.Acquire(request);
        var late = Grain.Effect;
        Grain.Failed();
        Pass(0.1);
        Key.Run(Grain, static rig => rig.Expire());
        Release(Grain, lease, 1);

        Key.Store.Apply(late, Key.Now);
        Assert.Equal(late.Lease, Key.Store.LeaseAt(Key.Now));
        PassConfirmWindow(Grain);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    private Answer GrantAtStandby(LockRequest request)
    {
        Grain.Now = Key.Now;
        Grain.Acquire(request);
        Key.Store.Apply(Grain.Effect, Key.Now);
        Grain.Failed();
        var grant = Acquire(Standby, request with { Hold = null });
        Assert.Equal((AnswerKind.Granted, false), (grant.Kind, grant.Confirmed));
        return grant;
    }
}
