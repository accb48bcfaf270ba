using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The store loses its data around the migration of a key. A standby may restore or change the lease from
/// an outdated state before the next activation has loaded it.</summary>
public sealed class MigrationDuringDataLossTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Holder_ThatTheRestoredJournalLacks_KeepsWritersOut(LockMode mode, bool isLossReported)
    {
        var first = Hold(Standby, Request(1, mode));
        var second = Hold(Grain, Request(2, mode));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(new());
        Key.Run(Standby, static rig => rig.Reclaim());

        Key.Run(next, rig => isLossReported ? rig.Reclaim() : rig.Renew(first));
        Release(next, first, 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(next, second);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Lease_ThatASlowLoadFindsLost_IsRestoredForAllOfItsTime(LockMode mode)
    {
        Hold(Grain, Request(1, mode));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(new());
        next.Reclaim();
        Pass(3);

        Key.Run(next, rig => rig.AnswerFrom(Key.Store));
        Pass(26);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    /// <summary>The migration state has no journal, so the restored lease only says that it was re-entered.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Hold_ThatTheNextActivationHasRestored_OutlastsThoseThatTheStandbyKnew(bool releasesAtStandby)
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));
        Hold(Grain, InScope(3));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(new());
        Key.Run(next, static rig => rig.Reclaim());

        Key.Run(Standby, static rig => rig.Reclaim());
        Renew(next, lease);
        Release(releasesAtStandby ? Standby : next, lease, 1);
        Release(releasesAtStandby ? Standby : next, lease, 2);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void Permits_ThatTheRestoredLeaseLacks_AreRestoredByTheNextActivation()
    {
        Hold(Standby, Request(1, LockMode.Semaphore));
        Hold(Grain, Request(2, LockMode.Semaphore));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(new());
        Key.Run(Standby, static rig => rig.Reclaim());

        next.Reclaim();
        next.AnswerFrom(Key.Store);

        Assert.Equal((StoreVerb.Extend, 2), (next.Effect.Verb, next.Effect.PermitsInUse));
    }

    [Fact]
    public void Reader_ThatJoinsAReturnedReadLockAfterAMigration_GetsAHigherTokenThanTheLastWriter()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        var replica = Key.Store.Copy();
        var writer = Acquire(Grain, Upgrade(lease));
        Release(Grain, lease, 1);
        Key.GoBackTo(replica);
        Grain.Acquire(4, wait: 60);
        Grain.AnswerFrom(Key.Store);
        Grain.Load(replica.Load(Key.Now).Lease! with { MayHaveEnded = true }, replica.Fence);
        var next = Key.Start();

        next.Machine.TakeOver(Grain.Leave() with { Waiting = [] }, next.Moment);

        Assert.True(Acquire(next, Request(3, LockMode.Shared)).Token > writer.Token);
    }

    [Fact]
    public void Upgrade_WhoseFailedWriteMigratesAndIsLost_GetsAHigherTokenThanItsReader()
    {
        var reader = Acquire(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Upgrade(reader.Lease));
        Grain.Failed();
        Grain.Failed();
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave() with { Waiting = [] }, next.Moment);
        Key.GoBackTo(new());
        Key.Run(next, static rig => rig.Reclaim());

        var writer = Acquire(next, Upgrade(reader.Lease) with { Id = Some.Request(3) });

        Assert.Equal(AnswerKind.Granted, writer.Kind);
        Assert.True(writer.Token > reader.Token);
    }

    /// <summary>A claim after the restore raises the fencing counter, so only a probe of the store shows the loss.
    /// </summary>
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void FirstLoad_ThatFindsTheLeaseUnderAnotherId_NeedsAProbe(bool isRestored, bool isLossReported, bool probes)
    {
        var first = Hold(Standby, Request(1, LockMode.Shared));
        Hold(Grain, Request(2, LockMode.Shared));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        if (isRestored)
        {
            Key.GoBackTo(new());
            Key.Run(Standby, static rig => rig.Reclaim());
            Renew(Key.Start(), first);
        }

        _ = isLossReported ? next.Reclaim() : next.Renew(first);

        Assert.Equal(probes, next.Machine.IsContradictedBy([Key.Store.Load(Key.Now).Lease!]));
    }

    /// <summary>Another lock service that has restored its share has raised the fencing counter, which then looks as if
    /// the migrated lease had ended.</summary>
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void FirstLoad_ThatLacksTheSharedLease_NeedsAProbe(LockMode mode, bool isOtherShareHeld)
    {
        Hold(Grain, Request(1, mode));
        var otherShare = Key.Store.Load(Key.Now).Lease! with
        {
            Lease = Some.Lease(7).NewGroup(service: 2, mode == LockMode.Semaphore),
        };
        var next = Key.Start();

        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        Assert.True(next.Machine.IsContradictedBy(isOtherShareHeld ? [otherShare] : []));
    }

    /// <summary>Without the probe, the lease could expire here before the loss is noticed.</summary>
    [Theory]
    [InlineData(LockMode.Exclusive, 0.6, true)]
    [InlineData(LockMode.Exclusive, 0.98, false)]
    [InlineData(LockMode.Shared, 0.6, true)]
    [InlineData(LockMode.Shared, 0.98, false)]
    public void FirstLoad_ThatLacksARenewal_NeedsAProbe(LockMode mode, double shareLeft, bool probes)
    {
        var held = Hold(Grain, Request(1, mode));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        var stored = Key.Store.Load(Key.Now).Lease!;

        next.Renew(held);

        Assert.Equal(probes, next.Machine.IsContradictedBy([stored with { Left = stored.Left * shareLeft }]));
    }

    [Fact]
    public void Hold_ThatALaterEpochLacksAfterAFailover_KeepsOthersOut()
    {
        var (next, lease) = MigrateScopeThatAStandbyReenters(losesSecondHold: true);

        Key.Run(next, static rig => rig.Reclaim());
        Release(next, lease, 1);
        Release(next, lease, 3);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Assert.Equal(0, Release(next, lease, 2).HoldsLeft);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FirstLoad_OfAScope_NeedsAProbeIfItLacksAHold(bool isLost)
    {
        var (next, lease) = MigrateScopeThatAStandbyReenters(losesSecondHold: isLost);

        next.Renew(lease);

        Assert.Equal(isLost, next.Machine.IsContradictedBy([Key.Store.Load(Key.Now).Lease!]));
    }

    [Fact]
    public void Holder_ThatAStandbyHasReleasedDuringTheMigration_KeepsNoWriterOut()
    {
        var first = Hold(Standby, Request(1, LockMode.Shared));
        var second = Hold(Grain, Request(2, LockMode.Shared));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Release(Standby, second, 2);

        Release(next, first, 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    /// <summary>Migrates a scope with holds 1 and 2. The standby then adds hold 3, in a later epoch.</summary>
    private (Rig Next, LeaseId Lease) MigrateScopeThatAStandbyReenters(bool losesSecondHold)
    {
        var lease = Hold(Grain, InScope(1));
        var replica = Key.Store.Copy();
        Hold(Grain, InScope(2));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(losesSecondHold ? replica : Key.Store);
        Hold(Standby, InScope(3));
        return (next, lease);
    }
}
