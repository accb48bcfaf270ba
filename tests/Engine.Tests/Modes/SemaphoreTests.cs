namespace LockActors.Engine.Tests;

/// <summary>A semaphore lets in as many as it has permits for.</summary>
public class SemaphoreTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Permits_AreTakenUpToTheLimit_AndPassOnWhenReleased()
    {
        var first = _rig.Take(1, limit: 2).Only(AnswerKind.Granted);
        var second = _rig.Take(2, limit: 2).Only(AnswerKind.Granted);
        _rig.Take(3, limit: 2).Only(AnswerKind.Busy);
        _rig.Take(4, limit: 2, wait: 60);

        Assert.True(second.Token > first.Token);
        _rig.Release(first.Lease).To(4, AnswerKind.Granted);
        Assert.Equal(2, _rig.Snapshot().HolderCount);
    }

    /// <summary>Another process knows only the counter, and its clock may be behind.</summary>
    [Fact]
    public void Permits_InAStoreThatRecordsNoHolders_GetOnlyTokensThatItsFencingCounterCovers()
    {
        var rig = Rig.OnStore();
        var (counter, last, writes) = (0L, 0L, 0);
        for (var request = 1; request <= 1500; request++)
        {
            rig.Advance(0.001);
            var answers = rig.Take(request, limit: 2);
            if (answers is [])
            {
                (counter, writes) = (Math.Max(counter, rig.Effect.Fence.Value), writes + 1);
                answers = rig.Placed();
            }

            var permit = answers.Only(AnswerKind.Granted);
            Assert.InRange(permit.Token.Value, last + 1, counter);
            last = permit.Token.Value;
            if (request > 1)
            {
                rig.Release(permit.Lease).Only(AnswerKind.Released);
            }
        }

        Assert.InRange(writes, 2, 5);
    }

    [Fact]
    public void Waiter_ForManyPermits_IsNotStarvedByOnesForFew()
    {
        var held = Enumerable.Range(1, 3).Select(at => _rig.Take(at, limit: 3).Only(AnswerKind.Granted)).ToList();
        _rig.Take(4, limit: 3, permits: 3, wait: 60);
        _rig.Take(5, limit: 3, wait: 60);

        Assert.DoesNotContain(_rig.Release(held[0].Lease), static answer => answer.Kind == AnswerKind.Granted);
        Assert.DoesNotContain(_rig.Release(held[1].Lease), static answer => answer.Kind == AnswerKind.Granted);
        var big = _rig.Release(held[2].Lease).To(4, AnswerKind.Granted);
        _rig.Release(big.Lease).To(5, AnswerKind.Granted);
    }

    [Fact]
    public void Revoke_WithTheTokenOfALaterHolder_EndsThePermits()
    {
        _rig.Take(1, limit: 3);
        var second = _rig.Take(2, limit: 3).Only(AnswerKind.Granted);
        _rig.Take(3, limit: 3);

        _rig.Revoke(second.Token).Only(AnswerKind.Revoked);

        _rig.Renew(second.Lease).Only(AnswerKind.Lost);
    }

    [Fact]
    public void Limit_ThatDiffers_IsRefusedWithBoth()
    {
        _rig.Take(1, limit: 3);

        var violation = _rig.Take(2, limit: 5, wait: 60).Only(AnswerKind.Rejected).Violation!;

        Assert.Equal("limit", violation.Field);
        Assert.StartsWith("limit is 3 here; 5 was asked for.", violation.Message, StringComparison.Ordinal);
        _rig.Release(1);
    }

    [Fact]
    public void Limit_OfAFreeKey_IsWhateverIsAskedFor()
    {
        _rig.Release(_rig.Take(1, limit: 3).Only(AnswerKind.Granted).Lease);

        _rig.Take(2, limit: 5).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Reader_AndWriter_WaitForAllPermits()
    {
        var held = _rig.Take(1, limit: 3).Only(AnswerKind.Granted);
        _rig.Read(2, wait: 60);
        _rig.Acquire(3, wait: 60);

        var reader = _rig.Release(held.Lease).To(2, AnswerKind.Granted);
        _rig.Release(reader.Lease).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Permits_ThatGoBackToTheStore_AreGivenToNoHolderMeanwhile()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true);
        rig.Take(1, limit: 5);
        rig.Placed().To(1, AnswerKind.Granted);
        rig.Take(2, limit: 5, permits: 2);
        rig.Release(rig.Placed().To(2, AnswerKind.Granted).Lease);
        rig.Advance(0.1);
        Assert.Equal(1, rig.Effect.Permits);

        Assert.Empty(rig.Take(3, limit: 5, permits: 2));
        Assert.Empty(rig.Placed());
        Assert.Equal(3, rig.Effect.Permits);
        rig.Placed().To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Restart_RemembersHowManyPermitsEachLeaseHas()
    {
        var big = _rig.Take(1, limit: 3, permits: 2, ttl: 10).Only(AnswerKind.Granted);
        var stored = _rig.Machine.Leave(_rig.Now).Lease!;
        var after = new Rig(durable: true) { Now = _rig.Now };
        after.Load(stored);
        after.Renew(big.Lease, 60).Only(AnswerKind.Renewed);
        after.Take(2, limit: 3).Only(AnswerKind.Busy);

        after.Advance(11);

        after.Take(3, limit: 3, permits: 2).Only(AnswerKind.Busy);
        after.Take(4, limit: 3).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Migration_TakesTheHoldersAlong()
    {
        var held = _rig.Take(1, limit: 2).Only(AnswerKind.Granted);
        _rig.Take(2, limit: 2);

        _rig.Migrate(seconds: 1);

        _rig.Take(3, limit: 2).Only(AnswerKind.Busy);
        _rig.Release(held.Lease).Only(AnswerKind.Released);
        _rig.Take(4, limit: 2).Only(AnswerKind.Granted);
    }
}
