namespace LockActors.Engine.Tests;

/// <summary>After a data loss, a standby restores a lease that has ended. In a grace period, Redis lets the restore of
/// the current lease replace it, as long as that has the higher token.</summary>
public sealed class EarlierLeaseInTheWayTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void MigratedLease_BehindASemaphoreWhoseRestoreHasRaisedTheCounter_IsRestored(LockMode mode)
    {
        Release(Key.Start(), Hold(Standby, Request(1, LockMode.Semaphore)), 1);
        Pass(1);
        var current = Acquire(Grain, Request(2, mode));
        var next = Migrate();
        Pass(1);
        RestoreAtStandby();

        next.Load(Key.Store.Load(Key.Now).Lease, fence: next.Moment.UnixMicroseconds + 1_000_000);

        Assert.Equal((StoreVerb.Extend, current.Token), (next.Effect.Verb, next.Effect.Token));
    }

    /// <summary>The standby's claim raises the fencing counter beyond the token of the upgrade.</summary>
    [Fact]
    public void MigratedWriter_BehindItsClaimedReadLock_IsRestored()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        var replica = Key.Store.Copy();
        var writer = Acquire(Grain, Upgrade(lease));
        var next = Migrate();
        Key.GoBackTo(replica);
        Renew(Standby, lease);

        next.Load(replica.Load(Key.Now).Lease, replica.Fence);

        Assert.Equal((StoreVerb.Extend, lease, writer.Token), (next.Effect.Verb, next.Effect.Lease, next.Effect.Token));
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Semaphore)]
    public void ReadLock_ThatGetsANewToken_StaysBelowTheCurrentLease(LockMode lastAtGrain)
    {
        Release(Key.Start(), Hold(Standby, Request(1, LockMode.Shared)), 1);
        Pass(1);
        var last = Acquire(Grain, Request(2, lastAtGrain));
        Release(Grain, last.Lease, 2);
        Pass(1);
        var current = Acquire(Key.Start(), Request(3));
        Pass(1);
        RestoreAtStandby();

        Acquire(Grain, Request(4, LockMode.Shared));

        Assert.InRange(Key.Store.Load(Key.Now).Lease!.Token.Value, last.Token.Value + 1, current.Token.Value - 1);
    }

    /// <summary>The grain has written the current lease, which another activation has claimed since.</summary>
    [Fact]
    public void ReadLock_ThatPrecedesALiveLeaseOfTheGrain_StaysBelowIt()
    {
        Release(Key.Start(), Hold(Standby, Request(1, LockMode.Shared)), 1);
        Pass(1);
        var current = Acquire(Grain, Request(2, LockMode.Semaphore));
        Renew(Key.Start(), current.Lease);
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3)).Kind);
        Pass(1);
        RestoreAtStandby();

        Acquire(Grain, Request(4, LockMode.Shared));

        Assert.True(Key.Store.Load(Key.Now).Lease!.Token < current.Token);
    }

    private Rig Migrate()
    {
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        return next;
    }

    private void RestoreAtStandby()
    {
        Key.GoBackTo(new());
        Key.Run(Standby, static rig => rig.Reclaim());
    }
}
