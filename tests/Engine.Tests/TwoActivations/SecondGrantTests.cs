using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A request in a scope is granted twice: by the grain, whose answer is late and whose lease ends elsewhere,
/// and then by the standby. Its client uses the second lease, and releases the first when it learns of it.</summary>
public sealed class SecondGrantTests : GrainAndStandby
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Release_OfTheFirstLease_DoesNotEndTheHoldOfTheSecond(int holdsOfFirst)
    {
        var requests = Enumerable.Range(1, holdsOfFirst).ToList();
        var first = requests.ConvertAll(request => Hold(Grain, InScope(request)))[0];
        var other = Key.Start();
        requests.ForEach(request => Release(other, first, request));
        var second = Hold(Standby, InScope(1));

        Key.Run(Grain, rig => rig.Release(first, Some.Request(1)));

        Assert.NotEqual(first, second);
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(9)).Kind);
        Renew(Standby, second);
    }

    [Theory]
    [InlineData(EndReason.Released, true, false)]
    [InlineData(EndReason.Revoked, true, false)]
    [InlineData(EndReason.Cancelled, true, true)]
    [InlineData(EndReason.Expired, false, false)]
    public void Outcome_OfALeaseThatGoesOn_EndsTheHoldOfAnotherOnlyIfCancelled(
        EndReason reason, bool endsOwnHold, bool endsOtherHold)
    {
        var ended = new EndedRequest(Some.Request(1), Some.Lease(1), reason).Reopen(Some.Lease(1));

        Assert.Equal((endsOwnHold, endsOtherHold), (ended.EndsHoldOf(Some.Lease(1)), ended.EndsHoldOf(Some.Lease(2))));
    }
}
