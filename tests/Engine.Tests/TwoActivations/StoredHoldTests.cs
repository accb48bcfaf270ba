using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The holds of a re-entrancy scope are in the store, and every write depends on what its activation has
/// loaded.</summary>
public sealed class StoredHoldTests : GrainAndStandby
{
    [Fact]
    public void Reentry_AtAStandby_IsGrantedWithTheSameLease()
    {
        var lease = Hold(Grain, InScope(1));

        Assert.Equal(lease, Hold(Standby, InScope(2)));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void Releases_AfterACrash_FreeTheLockWithTheLastOne(int first, int last)
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Grain, InScope(2));

        Assert.Equal(1, Release(Key.Start(), lease, first).HoldsLeft);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Assert.Equal(0, Release(Key.Start(), lease, last).HoldsLeft);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Release_AtAStandbyThatHasMissedAReentry_KeepsTheLock()
    {
        var lease = Hold(Grain, InScope(1));
        Renew(Standby, lease);
        Hold(Grain, InScope(2));

        Assert.Equal(1, Release(Standby, lease, 1).HoldsLeft);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(Grain, lease);
    }

    [Fact]
    public void Release_AtAGrainThatHasMissedAReentryAndItsRelease_FreesTheLock()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));
        Release(Standby, lease, 2);

        Release(Grain, lease, 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Release_AtAGrainThatHasMissedAReentry_HandsNothingToItsWaiter()
    {
        var lease = Hold(Grain, InScope(1));
        Assert.Empty(Key.Run(Grain, static rig => rig.Acquire(3, wait: 20)));
        Hold(Standby, InScope(2));

        Assert.Equal(1, Release(Grain, lease, 1).HoldsLeft);

        Key.Run(Grain, rig => rig.Release(lease, InScope(2).Id)).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Holds_ThatWereAllGrantedByTheStandby_AreReleasedAtTheGrain()
    {
        var lease = Hold(Standby, InScope(1));
        Hold(Standby, InScope(2));

        Release(Grain, lease, 2);
        Release(Grain, lease, 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Calls_ThatTheStoreRefuses_RunAgainAfterALoad()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));

        var answers = Key.Run(Grain, rig => [.. rig.Renew(lease), .. rig.Acquire(InScope(3))]);

        Assert.Equal([AnswerKind.Renewed, AnswerKind.Granted], answers.Select(static answer => answer.Kind));
        Assert.Equal(2, Release(Standby, lease, 1).HoldsLeft);
    }

    [Fact]
    public void Reentry_ThatArrivesAgainAfterItsRelease_AddsNoHold()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));
        Release(Standby, lease, 2);

        Assert.Equal(AnswerKind.Ended, Acquire(Grain, Overdue(InScope(2))).Kind);

        Assert.Equal(0, Release(Grain, lease, 1).HoldsLeft);
    }

    [Fact]
    public void Hold_ThatAnOldSnapshotBringsBack_DoesNotKeepTheLock()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Grain, InScope(2));
        var snapshot = Key.Store.Copy();
        Release(Grain, lease, 2);
        for (var hold = 200; hold < 500; hold++)
        {
            Release(Grain, Hold(Grain, InScope(hold)), hold);
        }

        Key.GoBackTo(snapshot);
        Key.Run(Grain, static rig => rig.Reclaim());
        Release(Grain, lease, 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Theory]
    [InlineData(false, AnswerKind.Busy)]
    [InlineData(true, AnswerKind.Unavailable)]
    public void Try_OfAnotherScopeWhileTheStoreFails_IsRefusedUnlessItIsOverdue(bool isOverdue, AnswerKind expected)
    {
        Hold(Grain, InScope(1));

        Grain.Acquire(InScope(2) with { ReentrancyScope = Some.Scope("b"), IsOverdue = isOverdue });

        Grain.Failed().Only(expected);
    }

    [Fact]
    public void Pair_WithoutAScope_NeedsTwoStoreCalls()
    {
        Grain.Acquire(Request(1));
        var grant = Grain.AnswerFrom(Key.Store).Only(AnswerKind.Granted);
        Grain.Release(grant.Lease);
        Grain.AnswerFrom(Key.Store).Only(AnswerKind.Released);

        Assert.True(grant.Confirmed);
        Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
    }
}
