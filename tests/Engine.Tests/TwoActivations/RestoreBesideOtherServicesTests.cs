namespace LockActors.Engine.Tests;

/// <summary>The store loses a shared lease while its claim is in flight. Another lock service restores its own share
/// first, and raises the fencing counter, which then looks as if the lease had ended.</summary>
public sealed class RestoreBesideOtherServicesTests : GrainAndStandby
{
    private readonly LeaseId _permit;
    private readonly long _raisedFence;

    public RestoreBesideOtherServicesTests()
    {
        _permit = Hold(Grain, Request(1, LockMode.Semaphore));
        _raisedFence = Key.Store.Fence + 1000;
        Standby.Renew(_permit);
        Standby.AnswerFrom(Key.Store);
        Standby.Reclaim();
        Key.GoBackTo(new());

        // The claim fails, and so does the first restore.
        Standby.Failed();
        Standby.Failed();
        Pass(1);
    }

    [Fact]
    public void Load_ThatMissesTheLease_DoesNotEndItsRestore()
    {
        Key.Run(Standby, rig => rig.Load(null, _raisedFence));

        AssertThatPermitIsHeld();
    }

    [Fact]
    public void Verification_ThatMissesTheLease_DoesNotEndItsRestore()
    {
        Standby.Acquire(Request(2) with { Wait = TimeSpan.FromSeconds(10) });
        Standby.Refused(StoreRefusalKind.HeldByOther, heldFor: 20, _raisedFence);

        Key.Run(Standby, rig => rig.Load(null, _raisedFence));

        AssertThatPermitIsHeld();
    }

    private void AssertThatPermitIsHeld()
    {
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(Standby, _permit);
    }
}
