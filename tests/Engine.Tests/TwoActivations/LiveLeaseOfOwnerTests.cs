using LockActors.TestKit;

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

    /// <summary>The owner has renewed its holder since the load, so only the journal has that holder's expiry.
    /// </summary>
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Migration_OfAnActivationThatHasOnlyLoadedTheLease_KeepsTheRecordedHolders(LockMode mode, bool listsIt)
    {
        var (owner, longHolder, shortHolder) = HoldAfterFailover(mode);
        Release(owner, longHolder, hold: 1);
        LoadAtStandby();
        Pass(5);
        Assert.Equal(AnswerKind.Renewed, Key.Ask(owner, rig => rig.Renew(shortHolder, ttl: 60)));
        Pass(listsIt ? 0 : ShortTtl);
        Key.Run(Standby, static rig => rig.Expire());
        var next = Key.Start();
        next.Machine.TakeOver(Standby.Leave(), next.Moment);

        Key.Run(next, rig => rig.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence));
        Pass(45);

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(3)).Kind);
        Renew(next, shortHolder);
    }

    /// <summary>The lock has become hot since the load, so its journal omits the last reader.</summary>
    [Fact]
    public void Migration_OfAnActivationThatHasOnlyLoadedTheLease_KeepsTheUnknownReaders()
    {
        var longHolder = Hold(Grain, Request(1, LockMode.Shared));
        LoadAtStandby();
        var reader = Request(2, LockMode.Shared) with { Ttl = TimeSpan.FromSeconds(ShortTtl) };
        for (var number = 1000; number < 1110; number++)
        {
            Release(Grain, Hold(Grain, reader with { Id = Some.Request(number) }), number);
        }

        Hold(Grain, reader with { Ttl = TimeSpan.FromSeconds(20) });
        Pass(15);
        var next = Key.Start();
        next.Machine.TakeOver(Standby.Leave(), next.Moment);

        Release(next, longHolder, hold: 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    /// <summary>Two activations have granted one request, each with its own lease id.</summary>
    [Fact]
    public void Migration_OfAHolderWhoseRequestTheJournalListsUnderAnotherId_KeepsBoth()
    {
        Hold(Grain, Request(1, LockMode.Shared));
        var replica = Key.Store.Copy();
        var exported = Hold(Grain, Request(2, LockMode.Shared));
        var left = Grain.Leave();
        Key.GoBackTo(replica);
        var recorded = Hold(Standby, Request(2, LockMode.Shared));
        var found = replica.Load(Key.Now).Lease! with { Lease = left.Lease!.Lease, MayHaveEnded = true };
        var next = Key.Start();
        next.Machine.TakeOver(left, next.Moment);

        next.Load(found, replica.Fence);

        Assert.NotEqual(exported, recorded);
        Assert.Superset(
            new HashSet<LeaseId> { exported, recorded },
            next.Machine.KnownHolders.Select(static holder => holder.Lease).ToHashSet());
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
