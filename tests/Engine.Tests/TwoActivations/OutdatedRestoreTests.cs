using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>After a data loss, a standby restores a lease that has ended at the grain.</summary>
public sealed class OutdatedRestoreTests : GrainAndStandby
{
    [Fact]
    public void Lease_ThatFollowedTheOutdatedOne_IsRestored()
    {
        Release(Grain, Hold(Standby, Request(1)), 1);
        var lease = Hold(Grain, Request(2));
        LoseDataAndRestoreAtStandby();

        Key.Run(Grain, static rig => rig.Reclaim());

        Renew(Grain, lease);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Restore_ThatMetALeaseWhichHasEndedSince_IsRepeated(LockMode mode)
    {
        var outdated = Hold(Standby, Request(1, mode));
        Release(Key.Start(), outdated, 1);
        Pass(1);
        var lease = Hold(Grain, Request(2, mode));
        LoseDataAndRestoreAtStandby();
        Grain.Reclaim();
        Grain.AnswerFrom(Key.Store);
        Release(Standby, outdated, 1);

        Key.Run(Grain, rig => rig.AnswerFrom(Key.Store));

        Renew(Grain, lease);
    }

    [Fact]
    public void Writer_WhoseReadLockIsRestored_StillExcludesReaders()
    {
        var lease = Hold(Standby, Request(1, LockMode.Upgradeable));
        Acquire(Grain, Upgrade(lease));
        LoseDataAndRestoreAtStandby();

        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(AnswerKind.Busy, TryAsRival(LockMode.Shared));
    }

    [Fact]
    public void Reader_ThatJoinsTheOutdatedLease_GetsAHigherTokenThanTheLastWriter()
    {
        var lease = Hold(Standby, Request(1, LockMode.Upgradeable));
        var writer = Acquire(Grain, Upgrade(lease));
        Release(Grain, lease, 1);
        LoseDataAndRestoreAtStandby();

        Assert.True(Acquire(Grain, Request(3, LockMode.Shared)).Token > writer.Token);
    }

    [Fact]
    public void Reader_ThatJoinsTheOutdatedLease_GetsNoLowerTokenThanTheLastUpgradeableReader()
    {
        Release(Grain, Hold(Standby, Request(1, LockMode.Upgradeable)), 1);
        Pass(1);
        var last = Acquire(Grain, Request(2, LockMode.Upgradeable));
        Release(Grain, last.Lease, 2);
        LoseDataAndRestoreAtStandby();

        var next = Acquire(Grain, Request(3, LockMode.Upgradeable));

        Assert.Equal(AnswerKind.Granted, next.Kind);
        Assert.True(next.Token >= last.Token);
    }

    [Fact]
    public void Readers_WhoseLeaseIsRestoredFromAnEarlierWrite_KeepOneToken()
    {
        var first = Acquire(Grain, Request(1, LockMode.Shared));
        var written = Key.Store.Load(Key.Now).Lease!;
        var earlier = written with { Lease = written.Lease.Next(), Token = new(written.Token.Value - 5) };
        Pass(1);
        Grain.Reclaim();
        Grain.Refused(StoreRefusalKind.HeldByOther, heldFor: 29, fence: earlier.Token.Value);
        var journal = written.Journal! with { Commit = written.Journal.Commit with { Version = 9 } };

        Grain.Load(earlier with { Journal = journal }, earlier.Token.Value);

        Assert.Equal((StoreVerb.Extend, earlier.Lease), (Grain.Effect.Verb, Grain.Effect.Old));
        Assert.Equal(first.Token, Grain.Effect.Token);
    }

    [Fact]
    public void Reader_ThatJoinsTheOutdatedLeaseAfterAnEviction_GetsAHigherTokenThanTheLastWriter()
    {
        var lease = Hold(Standby, Request(1, LockMode.Upgradeable));
        var writer = Acquire(Grain, Upgrade(lease));
        Release(Grain, lease, 1);
        var next = EvictGrain();
        Pass(1);
        LoseDataAndRestoreAtStandby();

        Assert.True(Acquire(next, Request(3, LockMode.Shared)).Token > writer.Token);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void SharedLease_ThatMigratesAfterALaterWriter_DoesNotDisplaceTheCurrentOne(LockMode mode)
    {
        var outdated = Hold(Grain, Request(1, mode));
        Release(Standby, outdated, 1);
        Pass(1);
        Release(Standby, Hold(Standby, Request(2)), 2);
        Pass(1);
        var other = Key.Start();
        var current = Hold(other, Request(3, mode));
        var next = Key.Start();
        next.Machine.InheritOutcomes(new() { Tokens = Standby.Machine.TakeOutcomes()!.Tokens });
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(new());

        Key.Run(next, static rig => rig.Reclaim());
        Key.Run(other, static rig => rig.Reclaim());

        Renew(other, current);
    }

    [Fact]
    public void Scope_WhoseOutdatedLeaseIsRestoredAfterAnEviction_DoesNotReenterIt()
    {
        Release(Key.Start(), Hold(Standby, InScope(1)), 1);
        Release(Grain, Hold(Grain, Request(2)), 2);
        var next = EvictGrain();
        LoseDataAndRestoreAtStandby();

        Assert.Equal(AnswerKind.Busy, Acquire(next, InScope(3)).Kind);
    }

    /// <summary>The grain cannot remove the lease, because it does not know that all of its holds have ended.
    /// </summary>
    [Theory]
    [InlineData(LockMode.Exclusive, true)]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Scope_WhoseOutdatedLeaseIsRestored_DoesNotReenterIt(LockMode laterMode, bool isLaterGrantedByGrain)
    {
        Release(Key.Start(), Hold(Standby, InScope(1)), 1);
        var later = Hold(isLaterGrantedByGrain ? Grain : Key.Start(), Request(2, laterMode));
        Renew(Grain, later);
        Release(Grain, later, 2);
        LoseDataAndRestoreAtStandby();

        Assert.Equal(AnswerKind.Busy, Acquire(Grain, InScope(3)).Kind);

        Pass(31);
        Assert.Equal(AnswerKind.Granted, Acquire(Grain, InScope(4)).Kind);
    }

    [Fact]
    public void Confirmation_OfAHoldOfTheOutdatedLease_IsRefused()
    {
        var outdated = Hold(Standby, InScope(1));
        Release(Key.Start(), outdated, 1);
        Release(Grain, Hold(Grain, Request(2)), 2);
        LoseDataAndRestoreAtStandby();
        Assert.Equal(AnswerKind.Granted, Acquire(Standby, Overdue(InScope(3))).Kind);

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Confirm(outdated, InScope(3).Id)));
    }

    /// <summary>Before a restore, the machine removes the leases that may be in its way.</summary>
    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void SharedLease_BesideAFailedWriteThatIsNotInTheStore_IsRestored(LockMode mode)
    {
        var lease = Hold(Standby, Request(1, mode));
        var joiner = Request(2, mode) with { Wait = TimeSpan.FromSeconds(10), Hold = TimeSpan.FromSeconds(10) };
        Grain.Now = Key.Now;
        Grain.Acquire(joiner, Some.Lease(7));
        Grain.Failed();
        Pass(1);
        Assert.Equal(AnswerKind.Granted, Key.Ask(Grain, static rig => rig.Expire()));

        Key.Run(Grain, static rig => rig.Reclaim());

        Renew(Grain, lease);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Holder_ThatTheRestoredLeaseLacks_IsProtectedByItsStandbyWithoutAGrant(LockMode mode)
    {
        var first = Hold(Grain, Request(1, mode));
        Hold(Standby, Request(2, mode));
        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());
        Renew(Key.Start(), first);
        Pass(0.1);

        RestoreAtStandbyWithoutGranting();

        Release(Grain, first, 1);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Semaphore, true)]
    public void Holder_ThatOutlastsTheRestoredLease_IsProtectedUntilItsOwnEnd(LockMode mode, bool claimFails)
    {
        Hold(Grain, Request(1, mode));
        Pass(20);
        Hold(Standby, Request(2, mode));
        Key.GoBackTo(new());
        RaiseJournalVersion(Grain);

        Standby.Reclaim();
        Standby.AnswerFrom(Key.Store);
        Standby.AnswerFrom(Key.Store);
        Key.Run(Standby, rig => claimFails ? rig.Failed() : rig.AnswerFrom(Key.Store));
        Assert.Equal(claimFails, Standby.Machine.MayHaveLostLease);
        Pass(1);
        Key.Run(Standby, static rig => rig.Reclaim());
        Pass(28);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Renewal_BetweenTwoRestores_StaysProtected(LockMode mode)
    {
        var longer = Hold(Grain, Request(1, mode) with { Ttl = TimeSpan.FromSeconds(60) });
        var renewed = Hold(Grain, Request(2, mode));
        Renew(Standby, renewed);
        RaiseJournalVersion(Standby);
        Pass(20);
        Key.GoBackTo(new());
        Renew(Grain, renewed);

        Key.Run(Standby, static rig => rig.Reclaim());
        Release(Standby, longer, 1);
        Pass(29);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ExclusiveLease_ThatWasRestoredWithoutItsLastRenewal_GetsItsTimeBack(bool hasScope)
    {
        var lease = Hold(Grain, hasScope ? InScope(1) : Request(1));
        Pass(20);
        Renew(Standby, lease);
        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());

        RestoreAtStandbyWithoutGranting();
        Pass(29);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Grain_ThatLoadsTheRestoreOfAFormerOwner_RestoresTheLeaseAfterTheNextLoss(LockMode mode)
    {
        var lease = Hold(Standby, Request(1, mode));
        Renew(Grain, lease);
        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());
        RestoreAtStandbyWithoutGranting();
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(2)).Kind);

        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    /// <summary>Both activations have written the same re-entry in the same epoch, before and after the loss. Only the
    /// grain's grant is final.</summary>
    [Fact]
    public void Hold_ThatTheGrainRestores_IsNotWithdrawnByItsStandby()
    {
        var lease = Hold(Key.Start(), InScope(1));
        Renew(Standby, lease);
        Hold(Grain, InScope(2));
        Key.GoBackTo(new());
        Acquire(Standby, Overdue(InScope(2)));
        Key.Run(Grain, static rig => rig.Reclaim());

        PassConfirmWindow(Standby);
        Release(Standby, lease, 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Semaphore_ThatKeepsALaterLeaseOutOfTheStore_AdmitsNoHolder(LockMode laterMode)
    {
        var outdated = Hold(Standby, Request(1, LockMode.Semaphore));
        Release(Key.Start(), outdated, 1);
        Pass(1);
        Hold(Grain, Request(2, laterMode));
        LoseDataAndRestoreAtStandby();
        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Renew(outdated)));
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3, LockMode.Semaphore)).Kind);
    }

    /// <summary>The store has read the lease just before its reply, but the machine cannot know that.</summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Lease_ThatWasClaimedAfterASlowLoad_IsRestoredForAllOfItsTime(LockMode mode)
    {
        var lease = Hold(Grain, Request(1, mode));
        Standby.Renew(lease, ttl: 2);
        Pass(3);
        Key.Run(Standby, rig => rig.AnswerFrom(Key.Store));

        LoseDataAndRestoreAtStandby();
        Pass(26);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    /// <summary>The grain has seen the claim, so it no longer restores the lease.</summary>
    [Theory]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Semaphore, true)]
    public void Lease_WhoseClaimHasAnUnknownOutcome_IsRestoredByTheClaimant(LockMode mode, bool failsAfterTheLoss)
    {
        var lease = Hold(Grain, Request(1, mode));
        Standby.Renew(lease);
        Standby.AnswerFrom(Key.Store);
        Key.Store.Apply(Standby.Effect, Key.Now);
        Key.Run(Grain, rig => rig.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence));
        Key.GoBackTo(new());

        Key.Run(Grain, static rig => rig.Reclaim());
        Key.Run(Standby, rig => failsAfterTheLoss
            ? [.. rig.Reclaim(), .. rig.Failed(), .. rig.Machine.MayHaveLostLease ? rig.Reclaim() : []]
            : [.. rig.Failed(), .. rig.Reclaim()]);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void SavedPermit_ThatTheRestoredLeaseLacks_CanBeResumed()
    {
        var first = Hold(Standby, Request(1, LockMode.Semaphore));
        var saved = Hold(Grain, Request(2, LockMode.Semaphore));
        LoseDataAndRestoreAtStandby();
        Pass(1);
        Renew(Key.Start(), first);
        Grain.Reclaim();
        Grain.AnswerFrom(Key.Store);

        Key.Run(Grain, rig => rig.Load(Key.Store.Load(Key.Now).Lease! with { Permits = 1 }, Key.Store.Fence));

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Resume(saved, limit: 2)));
    }

    [Fact]
    public void Hold_WhoseConfirmationWasLost_IsNotWithdrawn()
    {
        var lease = Hold(Standby, InScope(1));
        Acquire(Standby, Overdue(InScope(2)));
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease, InScope(2).Id)));
        LoseDataAndRestoreAtStandby();

        PassConfirmWindow(Standby);
        Release(Standby, lease, 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void Reentry_ThatAStoreWithoutJournalsHasLost_IsAnnouncedAgain()
    {
        var granter = Key.Start(recordsHolders: false);
        var other = Key.Start(recordsHolders: false);
        var lease = Hold(granter, InScope(1));
        Renew(other, lease);
        Hold(granter, InScope(2));
        Key.GoBackTo(new());
        Key.Run(other, static rig => rig.Reclaim());
        Key.Run(granter, static rig => rig.Reclaim());

        Release(other, lease, 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    /// <summary>After a data loss, a standby may make no write that counts as a grant.</summary>
    private void RestoreAtStandbyWithoutGranting()
    {
        Standby.Reclaim();
        while (Standby.Effect.Verb != StoreVerb.None)
        {
            Assert.False(Standby.Machine.IsGranting);
            Standby.AnswerFrom(Key.Store);
        }
    }

    private void RaiseJournalVersion(Rig at)
    {
        for (var write = 0; write < 5; write++)
        {
            Key.Run(at, static rig => rig.Reclaim());
        }
    }

    /// <returns>The next machine of the key at the grain's silo.</returns>
    private Rig EvictGrain()
    {
        var next = Key.Start();
        next.Machine.InheritOutcomes(Grain.Machine.TakeOutcomes());
        return next;
    }

    private void LoseDataAndRestoreAtStandby()
    {
        Key.GoBackTo(new());
        Key.Run(Standby, static rig => rig.Reclaim());
    }
}
