using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The order of waiters that were queued at an earlier activation.</summary>
public class OrderTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Acquire_AgainAtANewMachine_TakesTheOrderOfTheFirstRequests()
    {
        var rig = WithLeaseFor(3);
        rig.Acquire(1, wait: 60, hold: 60, waited: 2);
        rig.Acquire(2, wait: 60, hold: 60, waited: 5);
        rig.Acquire(3, wait: 60, hold: 60, waited: 3);
        rig.Acquire(4, wait: 60, hold: 60);

        var order = rig.Snapshot().Waiters.Select(waiter => waiter.Name);

        Assert.Equal(new[] { 2, 3, 1, 4 }.Select(number => $"{Some.Request(number)}"), order);
        rig.Advance(3.1).To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Acquire_ThatWasLongOnItsWay_TakesItsPositionWhenItSaysSo()
    {
        var rig = WithLeaseFor(3);
        rig.Acquire(1, wait: 60, hold: 0, waited: 1);
        rig.Acquire(2, wait: 60, hold: 0, waited: 2);
        rig.Advance(1);

        Assert.Equal(1, rig.Acquire(1, wait: 60, hold: 0, waited: 6).To(1, AnswerKind.Queued).Position);

        rig.Advance(2.1);
        Assert.Equal(Some.Request(1).ToString(), rig.Snapshot().Holder!.Name);
    }

    [Fact]
    public void Acquire_AtAMachineThatKnowsItsQueue_CannotJumpIt()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 60);
        _rig.Acquire(3, wait: 60, hold: 60, waited: 50);
        _rig.Release(1).To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Snapshot_ReportsTheLongestWait_WhereverThatRequestIsQueued()
    {
        Assert.Null(_rig.Snapshot().LongestWait);
        _rig.Acquire(1);
        Assert.Null(_rig.Snapshot().LongestWait);

        _rig.Acquire(2, wait: 60, hold: 60);
        _rig.Acquire(3, wait: 60, hold: 60, waited: 20);
        _rig.Advance(5);

        Assert.Equal(TimeSpan.FromSeconds(25), _rig.Snapshot().LongestWait);
        Assert.Equal(
            TimeSpan.FromSeconds(25), _rig.Machine.Snapshot(Some.Key, _rig.Now, withWaiters: false).LongestWait);
        _rig.Cancel(3);
        Assert.Equal(TimeSpan.FromSeconds(5), _rig.Snapshot().LongestWait);
    }

    /// <summary>A waiter of the machine before this one comes back while the store is asked.</summary>
    [Fact]
    public void Acquire_ThatDoesNotWait_IsAnsweredAtOnceAllTheSame()
    {
        var rig = new Rig(durable: true);
        rig.Acquire(1);
        rig.Acquire(2, wait: 60, hold: 60, waited: 5);

        var answers = rig.Load(new RestoredLease
        {
            Lease = Some.Lease(99),
            Token = new FencingToken(7),
            Request = Some.Request(99),
            Left = TimeSpan.FromSeconds(30),
        });

        Assert.Single([.. answers, .. rig.Advance(1)], answer => answer.Kind == AnswerKind.Busy);
    }

    [Fact]
    public void Acquire_WithAPartOfItsWaitOver_TimesOutAfterTheRest()
    {
        _rig.Acquire(1, ttl: 60);
        _rig.Acquire(2, wait: 10, hold: 10, waited: 8);
        _rig.Advance(2.1).To(2, AnswerKind.TimedOut);
    }

    /// <summary>The store has a lease of a request that no client here makes.</summary>
    private static Rig WithLeaseFor(double seconds)
    {
        var rig = new Rig(durable: true);
        rig.Load(new RestoredLease
        {
            Lease = Some.Lease(99),
            Token = new FencingToken(7),
            Request = Some.Request(99),
            Left = TimeSpan.FromSeconds(seconds),
        });
        return rig;
    }
}
