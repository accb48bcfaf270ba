namespace LockActors.Engine.Tests;

/// <summary>An ended shared lease is removed under every id, and for as long as the store may have it.</summary>
public class SharedLeaseRemovalTests
{
    private readonly Rig _rig = new(manualStore: true, durable: true, sharesReaders: true);

    [Theory]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Removal_AfterAFailedRenewal_IsRetriedUntilThatRenewalWouldExpire(LockMode mode, int limit)
    {
        _rig.Load(null);
        _rig.Acquire(1, ttl: 10, mode: mode, limit: limit);
        var holder = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Advance(9);
        _rig.Renew(holder.Lease, ttl: 20);
        _rig.Failed();
        var releasedAt = _rig.Now;

        _rig.Release(holder.Lease);
        var endedAt = releasedAt;
        while (_rig.Deadline < releasedAt + TimeSpan.FromMinutes(1))
        {
            _rig.AdvanceTo(_rig.Deadline);
            if (_rig.Effect.Verb == StoreVerb.Remove)
            {
                _rig.Failed();
                endedAt = _rig.Deadline;
            }
        }

        Assert.InRange((endedAt - releasedAt).TotalSeconds, 20, 23);
    }

    [Fact]
    public void Lease_WhoseHolderExpiresAfterAFailedRenewal_IsRemoved()
    {
        _rig.Load(null);
        _rig.Read(1, ttl: 3);
        var reader = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Renew(reader.Lease, ttl: 30);
        _rig.Failed();

        _rig.Advance(4);

        Assert.Equal(StoreVerb.Remove, _rig.Effect.Verb);
        Assert.True(_rig.Effect.OldLeftAtMost >= TimeSpan.FromSeconds(27));
    }

    [Fact]
    public void Shortening_AfterAFailedRenewal_AllowsForThatRenewal()
    {
        BeginShorteningAfterAFailedRenewal();

        Assert.True(_rig.Effect.OldLeftAtMost >= TimeSpan.FromSeconds(120));
    }

    [Fact]
    public void Removal_AfterAFailedRenewalAndAFailedShortening_AllowsForThatRenewal()
    {
        var reader = BeginShorteningAfterAFailedRenewal();
        var former = _rig.Effect.Old;

        _rig.Release(reader);
        _rig.Failed();
        _rig.AdvanceTo(_rig.Deadline);
        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 119);

        Assert.Equal((StoreVerb.Remove, former), (_rig.Effect.Verb, _rig.Effect.Lease));
        Assert.True(_rig.Effect.OldLeftAtMost >= TimeSpan.FromSeconds(119));
    }

    /// <summary>Of several shared leases, the store names the request of only the first.</summary>
    [Theory]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Lease_ThatAWaiterHasWrittenWithoutAReply_IsNotAdoptedByTheFirstLoad(LockMode mode, int limit)
    {
        var rig = new Rig(manualStore: true, durable: true, sharesReaders: true, writesFirst: true);
        rig.Acquire(1, wait: 60, mode: mode, limit: limit);
        var written = rig.Effect;
        Assert.Equal(StoreVerb.Place, written.Verb);
        rig.Failed();

        rig.Load(Rig.Foreign with { Lease = written.Lease, Token = written.Token, Permits = written.Permits });
        rig.Advance(1);

        Assert.Equal(written.Lease, rig.Effect.Old);
        rig.Placed(permits: written.Permits).Only(AnswerKind.Granted);
    }

    /// <summary>The store refuses each removal of a write that has never arrived. That must not use up the retries of
    /// the held lease.</summary>
    [Fact]
    public void Renewal_ThatIsRefusedAfterTheRemovalsOfAFailedWrite_IsRetried()
    {
        _rig.Machine = new(StoreMode.Silo, LockLimits.Default) { SharesReaders = true };
        _rig.Load(null);
        _rig.Read(1, ttl: 60);
        var failed = _rig.Effect.Lease;
        _rig.Failed();
        _rig.Read(2, ttl: 60, wait: 10);
        _rig.AdvanceTo(_rig.Deadline);
        var held = _rig.Effect;
        var reader = _rig.Placed().Only(AnswerKind.Granted).Lease;
        for (var round = 0; round < 3; round++)
        {
            _rig.AdvanceTo(_rig.Deadline);
            Assert.Equal((StoreVerb.Remove, failed), (_rig.Effect.Verb, _rig.Effect.Lease));
            _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 50);
        }

        _rig.Renew(reader, ttl: 120);
        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 50);
        _rig.Load(Rig.Foreign with { Lease = held.Lease, Token = held.Token });

        Assert.Equal(AnswerKind.Renewed, Assert.Single(_rig.Placed(), static answer => !answer.Call.IsNone).Kind);
    }

    /// <summary>Returns the remaining reader.</summary>
    private LeaseId BeginShorteningAfterAFailedRenewal()
    {
        _rig.Load(null);
        _rig.Read(1, ttl: 120);
        var first = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Advance(40);
        _rig.Read(2, ttl: 3);
        var second = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Renew(first.Lease, ttl: 120);
        _rig.Failed();
        _rig.Release(first.Lease);
        Assert.True(_rig.Effect.Shortens);
        return second.Lease;
    }
}
