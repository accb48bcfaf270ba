namespace LockActors.Engine.Tests;

/// <summary>Requests that meet the leases and the waiters of other processes in the store.</summary>
public class OtherProcessTests
{
    private readonly Rig _rig = Rig.OnStore(sharesReaders: true);

    [Fact]
    public void Waiter_WhenTheReleaseIsAnnounced_AsksAtOnceWithTheTimeThatItHasWaited()
    {
        _rig.Acquire(1, wait: 60);
        Assert.Equal((true, false), (_rig.Machine.MayWaitForOutside, _rig.Machine.WaitsForOutside));
        _rig.Freeze(2);
        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);
        Assert.True(_rig.Machine.WaitsForOutside);

        _rig.OutsideEnded();

        Assert.Equal(TimeSpan.FromSeconds(2), _rig.Effect.WaitedFor);
        _rig.Placed().To(1, AnswerKind.Granted);
        _rig.Acquire(2, wait: 60);
        Assert.Equal((false, false), (_rig.Machine.MayWaitForOutside, _rig.Machine.WaitsForOutside));
    }

    [Fact]
    public void TryAcquire_DoesNotQueueInTheStore()
    {
        _rig.Acquire(1);

        Assert.Equal((null, false), (_rig.Effect.WaitedFor, _rig.Machine.MayWaitForOutside));
    }

    [Fact]
    public void TryAcquire_OfFewerPermitsThanARefusedOne_AsksTheStoreItself()
    {
        _rig.Take(1, limit: 9, permits: 3);
        _rig.Take(2, limit: 9, permits: 3);
        _rig.Take(3, limit: 9, permits: 1);

        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20).Only(AnswerKind.Busy);
        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20).Only(AnswerKind.Busy);

        _rig.Placed().To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Writer_AfterReadersThatJoinedAHigherCounter_HasATokenAboveIt()
    {
        _rig.Read(1);
        var counter = _rig.Effect.Token.Value + 5_000;
        var reader = _rig.Placed(joined: counter - 9, fence: counter).Only(AnswerKind.Granted);
        _rig.Acquire(2, wait: 60);

        _rig.Release(reader.Lease);

        Assert.Equal(counter + 1, _rig.Effect.Token.Value);
    }

    [Fact]
    public void Permit_WithAnotherLimitThanTheStores_IsRejectedWithBothAtItsSecondAttempt()
    {
        _rig.Take(1, limit: 5, wait: 60);
        Assert.Empty(_rig.Refused(StoreRefusalKind.OtherLimit, fence: 3));
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
        Assert.Empty(_rig.Advance(0.05));

        var answer = _rig.Refused(StoreRefusalKind.OtherLimit, fence: 3).Only(AnswerKind.Rejected);

        Assert.StartsWith("limit is 3 here; 5 was asked for.", answer.Violation!.Message, StringComparison.Ordinal);
        _rig.Take(1, limit: 5, wait: 60).Only(AnswerKind.Ended);
    }

    [Fact]
    public void Reader_BehindWaitersElsewhereThatGiveUp_JoinsAtTheNextPoll()
    {
        _rig.Read(1);
        _rig.Renew(_rig.Placed().Only(AnswerKind.Granted).Lease);
        _rig.Placed(othersWait: true);
        Assert.Empty(_rig.Read(2, wait: 60));

        _rig.Advance(0.05);

        _rig.Placed().To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Upgrade_BesideAReaderElsewhere_PausesBetweenItsAttempts()
    {
        _rig.Acquire(1, mode: LockMode.Upgradeable);
        _rig.Upgrade(_rig.Placed().Only(AnswerKind.Granted), 2, wait: 60);
        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);
        _rig.Placed();
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
        var pause = _rig.Deadline - _rig.Now;

        _rig.AdvanceTo(_rig.Deadline);

        Assert.Equal(pause, _rig.Effect.WaitedFor);
        _rig.Placed().To(2, AnswerKind.Granted);
    }

    [Fact]
    public void CachedLease_ThatIsWantedElsewhere_IsRecalledAndNotCachedAgainAtOnce()
    {
        var (rig, client) = (new Rig(), new object());
        Assert.True(rig.Acquire(1, keeper: client).Only(AnswerKind.Granted).MayKeep);
        Assert.True(rig.Snapshot().Holder!.Kept);

        Assert.Same(client, rig.WantedElsewhere().Only(AnswerKind.Recalled).Caller);

        rig.Freeze(1);
        Assert.False(rig.Renew(1).Only(AnswerKind.Renewed).MayKeep);
        rig.Release(1);
        Assert.False(rig.Acquire(2, keeper: client).Only(AnswerKind.Granted).MayKeep);
    }

    /// <summary>Without a wait queue, the other process learns of the release only at one of its next polls.</summary>
    [Theory]
    [InlineData(true, 0.03, true)]
    [InlineData(false, 3.9, false)]
    [InlineData(false, 4.1, true)]
    public void Caching_AfterARecall_ResumesOnceTheOtherProcessHasHadItsChance(
        bool hasWaitQueue, double seconds, bool resumes)
    {
        var (rig, client) = (new Rig(sharesReaders: hasWaitQueue), new object());
        rig.Acquire(1, keeper: client);
        rig.WantedElsewhere();
        rig.Release(1);

        rig.Freeze(seconds);

        Assert.Equal(resumes, rig.Acquire(2, keeper: client).Only(AnswerKind.Granted).MayKeep);
    }

    [Fact]
    public void SharedLease_WhenItsLongestReaderLeaves_IsShortenedToTheNextLongest()
    {
        _rig.Read(1, ttl: 300);
        var longest = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Read(2, ttl: 10).Only(AnswerKind.Granted);
        _rig.Read(3, ttl: 40).Only(AnswerKind.Granted);

        _rig.Release(longest.Lease);

        Assert.True(_rig.Effect.Shortens);
        Assert.InRange(_rig.Effect.Ttl.TotalSeconds, 40, 41);
    }

    [Fact]
    public void Release_OfAPermit_IsAnsweredWhenTheStoreHasItBack()
    {
        _rig.Take(1, limit: 5);
        var first = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Take(2, limit: 5);
        _rig.Placed(permits: 2).To(2, AnswerKind.Granted);

        Assert.Empty(_rig.Release(first.Lease));
        Assert.Empty(_rig.Expire());

        Assert.Equal(1, _rig.Effect.Permits);
        _rig.Placed(permits: 1).Only(AnswerKind.Released);
    }
}
