namespace LockActors.Engine.Tests;

/// <summary>A claim keeps a lease in the store for somewhat longer than its TTL. Its holder is not told of that time,
/// which a grace period as long as the TTL would not outlast.</summary>
public sealed class ClaimedValidityTests : GrainAndStandby
{
    private static readonly TimeSpan Ttl = Request(1).Ttl;

    [Fact]
    public void Renewal_AtEachActivationThatClaimsTheLease_IsValidForItsTtl()
    {
        var lease = Hold(Grain, Request(1));

        foreach (var at in new[] { Standby, Standby, Key.Start(), Grain })
        {
            Assert.Equal(Ttl, LeftOf(Key.Run(at, rig => rig.Renew(lease, Ttl.TotalSeconds)).Only(AnswerKind.Renewed)));
        }

        Assert.True(Key.Store.Load(Key.Now).Lease!.Left > Ttl);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RepeatedAcquire_OfALeaseThatAnotherActivationHasClaimed_GetsItsOwnTtl(bool isInScope)
    {
        var request = isInScope ? InScope(1) : Request(1);
        var lease = Hold(Grain, request);
        Renew(Key.Start(), lease);

        var grant = Acquire(Standby, request);
        var confirmed = Key.Run(Standby, rig => rig.Confirm(lease, request.Id)).Only(AnswerKind.Renewed);

        Assert.Equal((Ttl, Ttl), (grant.Ttl, LeftOf(confirmed)));
    }

    [Fact]
    public void Confirmation_ThatClaimsTheLease_IsValidForTheTimeThatWasLeft()
    {
        var lease = Acquire(Grain, Overdue(Request(1))).Lease;
        var left = Key.Store.Load(Key.Now).Lease!.Left;

        Assert.Equal(left, LeftOf(Key.Run(Standby, rig => rig.Confirm(lease)).Only(AnswerKind.Renewed)));
    }

    private TimeSpan LeftOf(in Answer answer) => answer.CountedFrom + answer.ValidFor - Key.Now;
}
