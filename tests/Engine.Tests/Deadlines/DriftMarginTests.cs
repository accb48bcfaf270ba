using LockActors.Monitoring;

namespace LockActors.Engine.Tests;

/// <summary>The only reader has crashed. Its lease leaves the store 1% of its TTL before it expires in memory.
/// </summary>
public sealed class DriftMarginTests : GrainAndStandby
{
    [Fact]
    public void Reader_ThatAsksWithinTheMargin_GetsANewLease()
    {
        var crashed = Acquire(Grain, Request(1, LockMode.Shared));
        Pass(30.1);

        var next = Acquire(Grain, Request(2, LockMode.Shared));

        Assert.Equal(AnswerKind.Granted, next.Kind);
        Assert.True(next.Token > crashed.Token);
        Assert.Single(Grain.Facts, static fact => fact.Kind == LockEventKind.Expired);
    }

    [Fact]
    public void Reader_ThatFindsTheLeaseGoneBeforeItsTtlIsOver_IsRefused()
    {
        var fence = Acquire(Grain, Request(1, LockMode.Shared)).Token.Value;
        Pass(29.9);
        Grain.Acquire(Request(2, LockMode.Shared));
        Grain.Refused(StoreRefusalKind.Absent, fence: fence);

        Grain.Load(null, fence).Only(AnswerKind.Busy);
    }

    [Fact]
    public void Reader_ThatAsksWithinTheMargin_WaitsForTheLockDelay()
    {
        var rig = Key.Start(limits: LockLimits.Default with { LockDelay = TimeSpan.FromSeconds(5) });
        Acquire(rig, Request(1, LockMode.Shared));
        Pass(30.1);
        Acquire(rig, Request(2, LockMode.Shared));
        Pass(4);

        Assert.Equal(AnswerKind.Busy, Acquire(rig, Request(3)).Kind);
    }
}
