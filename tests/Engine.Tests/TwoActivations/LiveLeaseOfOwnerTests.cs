namespace LockActors.Engine.Tests;

/// <summary>The standby knows a shared lease that the store has under the id of its owner. The owner goes on serving a
/// holder with a short TTL, which does not prolong that lease.</summary>
public sealed class LiveLeaseOfOwnerTests : GrainAndStandby
{
    private const int ShortTtl = 10;

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Expiry_OfAllHoldersThatTheStandbyKnows_LeavesTheLease(LockMode mode)
    {
        var (owner, longHolder, shortHolder) = HoldAfterFailover(mode);
        Release(owner, longHolder, hold: 1);
        LoadAtStandby();
        KeepRenewing(owner, shortHolder);

        Key.Run(Standby, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Busy, Acquire(Standby, Request(3)).Kind);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(owner, shortHolder);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Release_OfTheLastHolderThatTheStandbyKnows_LeavesTheLease(LockMode mode)
    {
        var (owner, longHolder, shortHolder) = HoldAfterFailover(mode);
        LoadAtStandby();
        KeepRenewing(owner, shortHolder);

        Release(Standby, longHolder, hold: 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(owner, shortHolder);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Release_OfTheLastHolderAtTheStandby_FreesTheLock(LockMode mode)
    {
        var (_, longHolder, _) = HoldAfterFailover(mode);
        LoadAtStandby();
        Pass(35);

        Release(Standby, longHolder, hold: 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Release_AfterAFailoverHasUndoneTheClaimOfTheStandby_LeavesTheLease(LockMode mode)
    {
        var longHolder = Hold(Grain, Request(1, mode));
        var replica = Key.Store.Copy();
        Renew(Standby, longHolder);
        Key.GoBackTo(replica);
        Standby.Reclaim();
        Standby.AnswerFrom(replica);
        Standby.Load(replica.Load(Key.Now).Lease! with { MayHaveEnded = true }, replica.Fence);
        Standby.Failed();
        Pass(5);
        var shortHolder = Hold(Grain, Request(2, mode) with { Ttl = TimeSpan.FromSeconds(ShortTtl) });

        Release(Standby, longHolder, hold: 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(Grain, shortHolder);
    }

    /// <summary>Makes a lease of 90 s, with unknown holders for the first 30 s.</summary>
    private (Rig Owner, LeaseId Long, LeaseId Short) HoldAfterFailover(LockMode mode)
    {
        var longHolder = Hold(Grain, Request(1, mode));
        var shortHolder = Hold(Grain, Request(2, mode) with { Ttl = TimeSpan.FromSeconds(ShortTtl) });
        var owner = Key.StartAfterFailover(Key.Store);
        Assert.Equal(AnswerKind.Renewed, Key.Ask(owner, rig => rig.Renew(longHolder, ttl: 90)));
        return (owner, longHolder, shortHolder);
    }

    private void LoadAtStandby() => Key.Run(Standby, rig => rig.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence));

    /// <summary>Renews a holder until the unknown holders have expired.</summary>
    private void KeepRenewing(Rig owner, LeaseId holder)
    {
        for (var i = 0; i < 7; i++)
        {
            Pass(ShortTtl / 2);
            Assert.Equal(AnswerKind.Renewed, Key.Ask(owner, rig => rig.Renew(holder, ShortTtl)));
        }
    }
}
