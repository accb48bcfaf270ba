namespace LockActors.Engine.Tests;

/// <summary>Requests that a transport repeats, or delivers late.</summary>
public class RepeatedRequestTests
{
    private readonly Rig _rig = new();

    [Theory]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Acquire_OfAShare_GetsTheSameLeaseUntilItIsReleased(LockMode mode, int limit)
    {
        _rig.Acquire(1, mode: mode, limit: limit, ttl: 100);
        var first = _rig.Acquire(2, mode: mode, limit: limit).Only(AnswerKind.Granted);

        var again = _rig.Acquire(2, mode: mode, limit: limit, lease: 9).Only(AnswerKind.Granted);

        Assert.Equal((first.Lease, first.Ttl, 2), (again.Lease, again.Ttl, _rig.Snapshot().HolderCount));
        _rig.Release(first.Lease);
        _rig.Acquire(2, mode: mode, limit: limit, lease: 10).Only(AnswerKind.Ended);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AcquireAndRelease_AfterLaterHolders_AreStillKnown(bool migrates)
    {
        for (var request = 1; request <= 3; request++)
        {
            _rig.Acquire(request);
            _rig.Release(request);
        }

        if (migrates)
        {
            _rig.Migrate();
        }

        Assert.Equal(EndReason.Released, _rig.Acquire(1, lease: 9).Only(AnswerKind.Ended).Reason);
        _rig.Release(1).Only(AnswerKind.Released);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 5.9)]
    [InlineData(5.9, 5.9)]
    public void AcquireAndRelease_AfterThousandsOfLaterHolders_AreStillKnown(double busyFor, double lateBy)
    {
        AcquireAndRelease(from: 5000, count: 100);
        _rig.Advance(busyFor);
        AcquireAndRelease(from: 1, count: 1000);
        _rig.Advance(lateBy);
        AcquireAndRelease(from: 1001, count: 1000);

        Assert.Equal(EndReason.Released, _rig.Acquire(1, lease: 9999).Only(AnswerKind.Ended).Reason);
        _rig.Release(1).Only(AnswerKind.Released);
    }

    [Fact]
    public void Acquire_ThatIsOvertakenByManyCancellations_IsStillRefused()
    {
        AcquireAndRelease(from: 5000, count: 1);
        for (var request = 1; request <= 1000; request++)
        {
            _rig.Cancel(request);
        }

        Assert.Equal(EndReason.Cancelled, _rig.Acquire(1).Only(AnswerKind.Ended).Reason);
    }

    [Theory]
    [InlineData(5000, 0)]
    [InlineData(100, 6)]
    public void Acquire_BeyondTheBoundsOfTheKeysMemory_CountsAsNew(int holders, double seconds)
    {
        AcquireAndRelease(from: 1, count: holders);
        _rig.Advance(seconds);
        AcquireAndRelease(from: 10_000, count: 1);
        _rig.Advance(seconds);
        AcquireAndRelease(from: 10_001, count: 1);

        _rig.Acquire(1, lease: 9999).Only(AnswerKind.Granted);
    }

    /// <summary>The silo that has granted the request has crashed, and another caller has reached its successor first.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TryAcquire_OfTheHolderBehindAWaiterAtANewActivation_GetsItsLease(bool writesFirst)
    {
        var successor = new Rig(manualStore: true, durable: true, writesFirst: writesFirst);
        successor.Acquire(1, wait: 10);

        Assert.Empty(successor.Acquire(7, lease: 9));

        if (writesFirst)
        {
            successor.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);
        }

        successor.Load(Rig.Foreign, fence: 70);
        Assert.Equal(Rig.Foreign.Lease, successor.Placed().Only(AnswerKind.Granted).Lease);
    }

    [Fact]
    public void Release_OfAReentrantLease_CountsOnlyHoldsThatItHas()
    {
        _rig.Acquire(1, scope: "a");
        _rig.Acquire(2, scope: "a");

        _rig.Release(1, hold: 9).Only(AnswerKind.NotHeld);

        Assert.Equal(1, _rig.Release(1).Only(AnswerKind.Released).HoldsLeft);
    }

    [Fact]
    public void Renewal_OfAReaderWithAShorterTtl_TakesNoValidityAway()
    {
        var reader = _rig.Read(1).Only(AnswerKind.Granted);

        Assert.Equal(reader.ValidUntil(), _rig.Renew(reader.Lease, ttl: 1).Only(AnswerKind.Renewed).ValidUntil());
    }

    [Fact]
    public void Cancel_IsRememberedThroughManyUncontendedPairs()
    {
        _rig.Cancel(1);
        for (var request = 2; request <= 200; request++)
        {
            _rig.Acquire(request);
            _rig.Release(request);
        }

        _rig.Acquire(1).Only(AnswerKind.Ended);
    }

    [Fact]
    public void Release_OfAReaderThatIsUnknownSinceACrash_CannotBeUndoneByALateRenewal()
    {
        var reader = _rig.Read(1).Only(AnswerKind.Granted);
        var after = new Rig(durable: true);
        after.Load(_rig.Leave().Lease);

        Assert.InRange(after.Release(reader.Lease).Only(AnswerKind.Released).StaysHeldFor.TotalSeconds, 30, 31);

        after.Renew(reader.Lease).Only(AnswerKind.Lost);
    }

    private void AcquireAndRelease(int from, int count)
    {
        for (var request = from; request < from + count; request++)
        {
            _rig.Acquire(request).Only(AnswerKind.Granted);
            _rig.Release(request).Only(AnswerKind.Released);
        }
    }
}
