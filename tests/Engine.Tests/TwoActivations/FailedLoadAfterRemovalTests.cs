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
}
