using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The lease of a holder that is done keeps its remaining time, as it did in release 0.9.</summary>
public sealed class DoneHolderTests : GrainAndStandby
{
    public static TheoryData<bool, bool> Flags => new()
    {
        { false, false },
        { false, true },
        { true, false },
        { true, true },
    };

    private double SecondsLeft => Key.Store.Load(Key.Now).Lease!.Left.TotalSeconds;

    [Theory]
    [MemberData(nameof(Flags))]
    public void LetExpire_WhileTheStoreStalls_IsStoredWithoutProlongingTheLease(bool hasScope, bool timesOut)
    {
        var lease = Hold(Grain, hasScope ? InScope(1) : Request(1));
        Grain.LetExpire(lease, 1).Only(AnswerKind.Noted);
        Pass(6);

        Key.Store.Apply(Grain.Effect, Key.Now);
        Key.Run(Grain, rig => timesOut ? rig.Failed() : rig.Placed());

        Assert.Equal(24, SecondsLeft);
        Assert.True(Key.Store.Load(Key.Now).Lease!.IsMarkedDone(Some.Request(1)));
        Pass(24.5);
        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(2)).Kind);
    }

    [Fact]
    public void LetExpire_AtAStandbyThatMissedAHold_LeavesThatHoldStored()
    {
        var lease = Hold(Grain, InScope(1));
        Renew(Standby, lease);
        Hold(Grain, InScope(2));

        Key.Run(Standby, rig => rig.LetExpire(lease, 1)).Only(AnswerKind.Noted);

        Assert.Contains(Some.Request(2), ScopeJournal.Read(Key.Store.Load(Key.Now).Lease!)!.Keys);
    }

    [Theory]
    [MemberData(nameof(Flags))]
    public void Claim_OfALeaseWhoseHolderWasDoneAtTheStandby_DoesNotProlongIt(bool hasScope, bool isClaimedByGrantor)
    {
        var lease = RenewAndLetExpireAtStandby(hasScope ? InScope(1) : Request(1));
        var left = SecondsLeft;

        Claim(isClaimedByGrantor ? Grain : Key.Start(), lease);

        Assert.Equal(left, SecondsLeft, tolerance: 0.01);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Claim_OfALeaseWhoseHolderWasDoneAtTheStandby_LetsTheGrainRestoreAllOfItsTime(bool hasScope)
    {
        var lease = RenewAndLetExpireAtStandby(hasScope ? InScope(1) : Request(1));
        var left = SecondsLeft;
        Claim(Grain, lease);

        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(left, SecondsLeft, tolerance: 0.01);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Confirmation_ThatArrivesAfterItsHolderIsDone_DoesNotProlongTheLease(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));
        Key.Run(Grain, rig => rig.LetExpire(lease, 1)).Only(AnswerKind.Noted);
        Pass(10);

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease)));

        Assert.Equal(20, SecondsLeft);
    }

    [Fact]
    public void Reentry_AfterTheClaimOfADoneLease_GetsTheFullTtl()
    {
        var lease = Hold(Grain, InScope(1));
        Key.Run(Grain, rig => rig.LetExpire(lease, 1));
        Pass(29);
        Claim(Grain, lease);

        Assert.Equal(InScope(2).Ttl, Acquire(Grain, InScope(2)).Ttl);
    }

    private LeaseId RenewAndLetExpireAtStandby(LockRequest request)
    {
        var lease = Hold(Grain, request);
        Pass(5);
        Renew(Standby, lease);
        Key.Run(Standby, rig => rig.LetExpire(lease, 1)).Only(AnswerKind.Noted);
        Pass(10);
        return lease;
    }

    /// <summary>Sends the confirmation with which a standby returns its key.</summary>
    private void Claim(Rig at, LeaseId lease) =>
        Assert.Equal(AnswerKind.Renewed, Key.Ask(at, rig => rig.Confirm(lease, hold: default)));
}
