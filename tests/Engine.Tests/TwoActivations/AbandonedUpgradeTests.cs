using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The grain pauses while it writes an upgrade, and its standby grants that upgrade. Both writes have the same
/// lease id and epoch.</summary>
public sealed class AbandonedUpgradeTests : GrainAndStandby
{
    [Fact]
    public void Writer_WhoseReadLockExpiresAtTheGrainDuringTheWrite_KeepsTheLock()
    {
        var lease = UpgradeAtBoth();
        Pass(20);
        Renew(Standby, lease);
        Pass(15);

        Key.Run(Grain, static rig => rig.Failed());

        Assert.Equal(AnswerKind.Busy, TryAtGrain());
        Renew(Grain, lease);
    }

    [Fact]
    public void Writer_WhoseReadLockExpiresAtTheGrainDuringTheRollback_KeepsTheLock()
    {
        var lease = UpgradeAtBoth();
        Pass(15);
        Renew(Standby, lease);
        Pass(5);
        Grain.Failed();
        Pass(11);
        Grain.Failed();

        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Busy, TryAtGrain());
        Renew(Grain, lease);
    }

    [Fact]
    public void Writer_WhoseUpgradeTheGrainRepeatsAndAbandons_StillExcludesReaders()
    {
        UpgradeAtBoth();
        Grain.AnswerFrom(Key.Store);
        Grain.Failed();
        Pass(0.1);
        Grain.Expire();

        Key.Run(Grain, static rig => rig.Cancel(2));

        Assert.Equal(AnswerKind.Busy, TryAsRival(LockMode.Shared));
    }

    [Fact]
    public void Upgrade_ThatWasStoredForAReaderThatHasReleased_IsRemoved()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Upgrade(lease));
        Key.Store.Apply(Grain.Effect, Key.Now);
        Grain.Release(lease, Some.Request(1));
        Grain.Failed();
        Pass(1);

        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Upgrade_WhoseReaderHasExpiredAtAGrainWithAFailingStore_IsNotRejected()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Pass(20);
        Renew(Standby, lease);
        Pass(15);
        Grain.Acquire(Request(3));
        Grain.Failed();

        Assert.Empty(Grain.Acquire(Upgrade(lease)));

        Grain.Failed().Only(AnswerKind.Unavailable);
    }

    [Fact]
    public void Upgrade_ThatWaitsWhileTheGrainUndoesItsFirstWrite_IsGranted()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Upgrade(lease));
        Key.Store.Apply(Grain.Effect, Key.Now);
        Standby.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);
        Standby.Acquire(Request(3));
        Standby.Acquire(Upgrade(lease));
        Grain.Cancel(2);
        Key.Run(Grain, static rig => rig.Failed());

        var answers = Key.Run(Standby, static _ => []);

        Assert.Equal(AnswerKind.Granted, Assert.Single(answers, each => each.Request == Some.Request(2)).Kind);
    }

    [Fact]
    public void TryUpgrade_ThatWaitsForAVerificationWhichFails_IsUnavailable()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Request(3));
        Grain.Acquire(Upgrade(lease) with { Wait = TimeSpan.Zero });

        var answers = Grain.Failed();

        Assert.Equal(AnswerKind.Unavailable, Assert.Single(answers, each => each.Request == Some.Request(2)).Kind);
    }

    /// <summary>Leaves the grain's write unanswered.</summary>
    private LeaseId UpgradeAtBoth()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        Assert.Empty(Grain.Acquire(Upgrade(lease)));
        Assert.Equal(StoreVerb.Replace, Grain.Effect.Verb);
        Assert.True(Acquire(Standby, Upgrade(lease)).Confirmed);
        return lease;
    }

    private AnswerKind TryAtGrain()
    {
        Pass(1);
        Key.Run(Grain, static rig => rig.Expire());
        return Acquire(Grain, Request(3)).Kind;
    }
}
