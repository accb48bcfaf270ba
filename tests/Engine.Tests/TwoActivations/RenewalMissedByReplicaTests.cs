namespace LockActors.Engine.Tests;

/// <summary>A replica that has missed a renewal is promoted while the key migrates. The next activation loads the
/// shorter lease before it learns of the data loss.</summary>
public sealed class RenewalMissedByReplicaTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Lease_IsRestoredForTheTimeThatHasMigrated(LockMode mode)
    {
        var (lease, next) = MigrateAndLoadFromReplica(mode);

        Key.Run(next, static rig => rig.Reclaim());
        Pass(29);

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(2)).Kind);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(next, lease);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Lease_WhoseRestoreFailsUntilTheLoadedTimeIsOver_StillExcludes(LockMode mode)
    {
        var (lease, next) = MigrateAndLoadFromReplica(mode);
        next.Reclaim();
        Pass(10);
        next.Now = Key.Now;
        next.Failed();
        Key.GoBackTo(new());

        Key.Run(next, static rig => rig.Reclaim());

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(2)).Kind);
        Renew(next, lease);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Lease_WhoseLossIsReportedDuringAShorterExtension_IsRestoredForTheTimeThatHasMigrated(LockMode mode)
    {
        var (lease, next) = MigrateAndLoadFromReplica(mode);
        next.Renew(lease, ttl: 2);

        Key.Run(next, static rig => rig.Reclaim());
        Pass(29);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Holder_WhoseLeaseWasExtendedForAnotherOne_IsKeptForTheTimeThatHasMigrated(LockMode mode)
    {
        var (lease, next) = MigrateAndLoadFromReplica(mode);
        var other = Hold(next, Request(2, mode) with { Ttl = TimeSpan.FromSeconds(40) });

        Key.Run(next, static rig => rig.Reclaim());
        Release(next, other, hold: 2);
        Pass(29);

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(3)).Kind);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(next, lease);
    }

    /// <summary>A late write has put an earlier journal into the emptied store. Nothing marks it as outdated.</summary>
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Holder_ThatACompleteJournalLacksAfterADataLoss_IsKept(LockMode mode, bool lacksOnlyItsRenewal)
    {
        var other = Hold(Grain, Request(1, mode) with { Ttl = TimeSpan.FromSeconds(60) });
        var withoutIt = Key.Store.Copy();
        var lease = Hold(Grain, Request(2, mode));
        var earlier = lacksOnlyItsRenewal ? Key.Store.Copy() : withoutIt;
        Pass(20);
        Renew(Grain, lease);
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Assert.False(next.Machine.IsContradictedBy([Key.Store.Load(Key.Now).Lease!]));
        Key.GoBackTo(earlier);
        var isContradicted = next.Machine.IsContradictedBy([earlier.Load(Key.Now).Lease!]);

        Key.Run(next, static rig => rig.Reclaim());
        Release(next, other, hold: 1);
        Pass(29);

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(3)).Kind);
        Renew(next, lease);
        Assert.True(isContradicted);
    }

    private (LeaseId Lease, Rig Next) MigrateAndLoadFromReplica(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));
        var replica = Key.Store.Copy();
        Pass(25);
        Renew(Grain, lease);
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(replica);
        var found = replica.Load(Key.Now).Lease! with { MayHaveEnded = mode != LockMode.Exclusive };
        Key.Run(next, rig => rig.Load(found, replica.Fence));
        return (lease, next);
    }
}
