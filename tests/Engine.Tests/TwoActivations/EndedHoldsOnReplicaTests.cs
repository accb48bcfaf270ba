namespace LockActors.Engine.Tests;

/// <summary>A promoted replica lacks several writes of a scope's lease. All holds that it lists have ended, but a later
/// one has not.</summary>
public sealed class EndedHoldsOnReplicaTests : GrainAndStandby
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Hold_ThatOnlyTheMigrationStateLists_KeepsTheLock(bool isLossReported)
    {
        var (lease, left) = LeaveAndFailOver();
        var next = Key.Start();
        next.Machine.TakeOver(left, next.Moment);

        Key.Run(next, rig => isLossReported ? rig.Reclaim() : rig.Renew(lease));

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(3)).Kind);
        Renew(next, lease);
        Release(next, lease, hold: 2);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Removal_ByAProcessThatKnowsOnlyTheEndedHold_WaitsForTheGracePeriod(bool isSilo)
    {
        var (_, left) = LeaveAndFailOver();
        var next = isSilo ? Key.Start() : new(manualStore: true, durable: true, sharesReaders: true) { Now = Key.Now };
        next.Machine.TakeOver(new() { Ended = left.Ended }, next.Moment);

        next.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);

        Assert.Equal((StoreVerb.Remove, true), (next.Effect.Verb, next.Effect.MustExist));
    }

    private (LeaseId Lease, LeftKey Left) LeaveAndFailOver()
    {
        var lease = Hold(Grain, InScope(1));
        var replica = Key.Store.Copy();
        Hold(Grain, InScope(2));
        Release(Grain, lease, hold: 1);
        var left = Grain.Leave();
        Key.GoBackTo(replica);
        return (lease, left);
    }
}
