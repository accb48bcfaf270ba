namespace LockActors.Engine.Tests;

/// <summary>A lock without a holder becomes available: after a lost lease, a refusal for another limit, or lease
/// caching.</summary>
public class FreeLockAvailabilityTests
{
    [Fact]
    public void Pause_AfterALostLease_EndsWithTheReleaseOfItsLastReader()
    {
        var rig = new Rig(manualStore: true);
        rig.Read(1);
        var first = rig.Placed().Only(AnswerKind.Granted);
        var second = rig.Read(2).Only(AnswerKind.Granted);
        rig.Renew(first.Lease, ttl: 60);
        rig.Refused(StoreRefusalKind.Absent).Only(AnswerKind.Lost);

        rig.Release(first.Lease);
        rig.Release(first.Lease);
        rig.Acquire(3).Only(AnswerKind.Busy);
        rig.Release(second.Lease);

        Assert.Empty(rig.Acquire(4));
        rig.Placed().To(4, AnswerKind.Granted);
    }

    [Fact]
    public void Limit_OfALeaseThatRelease04RemovesLate_RefusesNothing()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true);
        rig.Take(1, limit: 5);

        Assert.Empty(rig.Refused(StoreRefusalKind.OtherLimit, fence: 3));
        Assert.Empty(rig.Advance(0.05));
        rig.Placed().To(1, AnswerKind.Granted);
    }

    [Fact]
    public void Limit_OfHoldersElsewhere_RefusesTheOtherLimitAlone()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true);
        rig.Take(1, limit: 5);
        rig.Refused(StoreRefusalKind.OtherLimit, fence: 3);
        Assert.Empty(rig.Take(2, limit: 3));

        rig.Advance(0.05);

        rig.Refused(StoreRefusalKind.OtherLimit, fence: 3).To(1, AnswerKind.Rejected);
        rig.Placed().To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Leases_ThatTwoClientsCacheInTurn_LeaveTheKeyToThirdPartyClientsWithinTenSeconds()
    {
        var rig = new Rig(durable: true);
        rig.Load(null);
        var mayKeep = new List<bool> { rig.Acquire(1, keeper: "a").Only(AnswerKind.Granted).MayKeep };
        for (var request = 2; request <= 48; request++)
        {
            rig.Advance(0.25);
            rig.Acquire(request, wait: 5, keeper: $"client {request % 2}");
            mayKeep.Add(rig.Release(request - 1).To(request, AnswerKind.Granted).MayKeep);
        }

        Assert.Equal([9, 9.25, 9.5, 9.75], mayKeep.Index().Where(each => !each.Item).Select(each => each.Index * 0.25));
    }

    [Fact]
    public void Lease_ThatOneClientCaches_IsRecalledForThirdPartyClients()
    {
        var rig = new Rig(durable: true);
        rig.Load(null);
        rig.Acquire(1, keeper: "a");
        Assert.True(rig.Renew(1).Only(AnswerKind.Renewed).MayKeep);

        Assert.Empty(rig.Advance(8.9));
        rig.Advance(5).Only(AnswerKind.Recalled);
        Assert.False(rig.Renew(1).Only(AnswerKind.Renewed).MayKeep);
    }
}
