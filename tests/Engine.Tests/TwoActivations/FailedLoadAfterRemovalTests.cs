namespace LockActors.Engine.Tests;

/// <summary>A standby has claimed a shared lease, so the store refuses the grain's removal of it. The load that would
/// find the released holder under the new id then fails.</summary>
public sealed class FailedLoadAfterRemovalTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public void Release_IsReportedAsUnwrittenAndRetried(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));
        Renew(Standby, lease);
        Grain.Release(lease);
        Grain.AnswerFrom(Key.Store);
        Assert.Equal(StoreVerb.Load, Grain.Effect.Verb);

        var released = Assert.Single(Grain.Failed(), static answer => answer.Kind == AnswerKind.Released);
        Pass(2);
        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal((true, AnswerKind.Granted), (released.AwaitsStore, TryAsRival()));
    }

    [Theory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public void Release_WhoseLeaseAWaiterWasToReplace_IsRetriedAfterTheWaiterHasLeft(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));
        Key.Run(Grain, static rig => rig.Acquire(Request(2) with { Wait = TimeSpan.FromSeconds(9) }));
        Renew(Standby, lease);
        Grain.Release(lease);
        Assert.NotEqual(StoreVerb.Remove, Grain.Effect.Verb);
        Grain.AnswerFrom(Key.Store);
        Assert.Equal(StoreVerb.Load, Grain.Effect.Verb);

        Grain.Failed();
        Key.Run(Grain, static rig => rig.Cancel(2));
        Pass(2);
        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Release_OfAHoldBesideOneThatTheStandbyAdded_IsRetried()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));
        Grain.Release(lease, Request(1).Id);
        Grain.AnswerFrom(Key.Store);
        Assert.Equal(StoreVerb.Load, Grain.Effect.Verb);

        var released = Assert.Single(Grain.Failed(), static answer => answer.Kind == AnswerKind.Released);
        Pass(2);
        Key.Run(Grain, static rig => rig.Expire());
        Release(Standby, lease, 2);

        Assert.Equal((true, AnswerKind.Granted), (released.AwaitsStore, TryAsRival()));
    }
}
