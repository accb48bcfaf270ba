using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The events that the log, the metrics and the dashboard are made of.</summary>
public class EventTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Events_OfAHandOff_SayHowLongEachRequestWaitedAndHeld()
    {
        _rig.Acquire(1);
        _rig.Advance(1);
        _rig.Acquire(2, wait: 60);
        _rig.Acquire(3, wait: 2);
        _rig.Advance(4);
        _rig.Release(1);

        Assert.Equal(
            [
                (LockEventKind.Granted, 0, 0), (LockEventKind.Queued, 0, 1), (LockEventKind.Queued, 0, 2),
                (LockEventKind.TimedOut, 2, 0), (LockEventKind.Released, 5, 1), (LockEventKind.Granted, 4, 0),
            ],
            _rig.Facts.Select(static fact => (fact.Kind, fact.Lasted.TotalSeconds, fact.Position)));
    }

    [Fact]
    public void Grant_OfAnUpgrade_SaysHowLongItWaitedForTheReaders()
    {
        var upgradeable = _rig.Acquire(1, mode: LockMode.Upgradeable).Only(AnswerKind.Granted);
        var reader = _rig.Read(2).Only(AnswerKind.Granted);
        _rig.Upgrade(upgradeable, 3, wait: 60);
        _rig.Advance(4);

        _rig.Release(reader.Lease);

        Assert.Equal((LockEventKind.Granted, 4), (_rig.Facts[^1].Kind, _rig.Facts[^1].Lasted.TotalSeconds));
    }

    [Fact]
    public void Reentry_IsAnEventOfItsOwnRequest()
    {
        _rig.Acquire(1, scope: "a");

        _rig.Acquire(2, scope: "a");

        Assert.Equal((LockEventKind.Reentered, $"{Some.Request(2)}"), (_rig.Facts[^1].Kind, _rig.Facts[^1].HolderText));
    }

    [Fact]
    public void Failures_AreTheRequestsThatEndWithoutTheLock()
    {
        var rig = new Rig(new() { MaxWaiters = 3 });
        rig.Acquire(Some.LockRequest(1, holder: "holds"));
        rig.Acquire(Some.LockRequest(2, wait: 60, holder: "cancels"));
        rig.Acquire(Some.LockRequest(3, wait: 1, holder: "times out"));
        rig.Acquire(Some.LockRequest(4, wait: 60, hold: 0, holder: "dies"));
        rig.Acquire(Some.LockRequest(5, wait: 60, holder: "too many"));
        rig.Cancel(2);

        rig.Advance(40);

        Assert.Equal(
            ["too many", "cancels", "times out", "dies"],
            rig.Facts.Where(static fact => fact.IsFailure).Select(static fact => fact.HolderText));
    }
}
