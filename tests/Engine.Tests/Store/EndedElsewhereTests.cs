using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Another instance has ended a lease that was granted here, which raised the fencing counter.</summary>
public class EndedElsewhereTests
{
    private readonly Rig _rig = new(manualStore: true, durable: true);
    private readonly long _raisedFence;

    public EndedElsewhereTests()
    {
        _rig.Acquire(1, scope: "a");
        _rig.Load(null);
        _raisedFence = _rig.Placed().Only(AnswerKind.Granted).Token.Value + 1;
        _rig.Advance(1);
    }

    [Fact]
    public void Reentry_AfterAReleaseElsewhere_IsANewGrantAndNoLoss()
    {
        Assert.Empty(_rig.Acquire(2, scope: "a"));

        Assert.Empty(_rig.Refused(StoreRefusalKind.Absent, fence: _raisedFence));

        var granted = _rig.Placed().Only(AnswerKind.Granted);
        Assert.Equal((Some.Request(2), Some.Lease(2)), (granted.Request, granted.Lease));
        Assert.True(granted.Token.Value > _raisedFence);
        Assert.Equal(1, _rig.Snapshot().Holder!.HoldCount);
        Assert.DoesNotContain(_rig.Facts, static fact => fact.IsLoss);
    }

    [Fact]
    public void Renewal_AfterAnEndElsewhere_IsALossThatIsReportedHere()
    {
        _rig.Renew(1);

        var ended = _rig.Refused(StoreRefusalKind.Absent, fence: _raisedFence).Only(AnswerKind.Lost);

        Assert.Equal(EndReason.Lost, ended.Reason);
        Assert.Equal(LockEventKind.Lost, Assert.Single(_rig.Facts, static fact => fact.IsLoss).Kind);
    }

    [Fact]
    public void Reentry_BehindARenewalThatIsRefused_IsStillGranted()
    {
        _rig.Renew(1);
        var renewal = _rig.LastCall;
        _rig.Acquire(2, scope: "a");

        var ended = _rig.Refused(StoreRefusalKind.Absent, fence: _raisedFence).Only(AnswerKind.Lost);

        Assert.Equal(new CallId(renewal), ended.Call);
        Assert.Equal(Some.Lease(2), _rig.Placed().To(2, AnswerKind.Granted).Lease);
        Assert.Single(_rig.Facts, static fact => fact.IsLoss);
    }
}
