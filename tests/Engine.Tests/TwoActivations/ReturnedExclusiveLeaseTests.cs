namespace LockActors.Engine.Tests;

/// <summary>A standby has served an exclusive lease that its grain has granted, and returns the key.</summary>
public sealed class ReturnedExclusiveLeaseTests : GrainAndStandby
{
    /// <summary>The holder may have crashed, and each return of the key would give it another TTL.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Claim_OfAnExclusiveLease_DoesNotRenewIt(bool hasScope)
    {
        var lease = Hold(Grain, hasScope ? InScope(1) : Request(1));
        Renew(Standby, lease);
        Pass(20);

        Claim(lease);

        Pass(9.9);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Pass(2);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Reentry_AfterTheClaim_GetsTheFullTtl()
    {
        var lease = Hold(Grain, InScope(1));
        Pass(20);
        Claim(lease);

        Assert.Equal(InScope(2).Ttl, Acquire(Grain, InScope(2)).ValidFor);
    }

    private void Claim(LeaseId lease) =>
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease, hold: default)));
}
