using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The store extends the lease of a scope only for its current holds. A nested acquire that is repeated
/// meanwhile must neither keep the lease nor prolong it.</summary>
public sealed class ClosedScopeTests : GrainAndStandby
{
    [Fact]
    public void Reentry_ThatWasNotAdmitted_DoesNotOutlastTheOuterHold()
    {
        var lease = Hold(Grain, InScope(1));
        WhileClosed(Grain.Acquire(InScope(2))).Only(AnswerKind.Unavailable);
        WhileClosed(Grain.Acquire(InScope(2))).Only(AnswerKind.Unavailable);

        Assert.Equal(0, Release(Grain, lease, 1).HoldsLeft);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Reentry_ThatWasNotAdmittedAndIsTheLastHold_EndsAfterTheConfirmWindow()
    {
        var lease = Hold(Grain, InScope(1));
        Grain.Acquire(InScope(2));
        var answers = WhileClosed(Grain.Release(lease, Some.Request(1)));
        Assert.Equal([AnswerKind.Unavailable, AnswerKind.Released], answers.Select(static each => each.Kind));

        PassConfirmWindow(Grain);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Reentry_ThatIsRepeated_DoesNotProlongTheLease()
    {
        Hold(Grain, InScope(1));
        WhileClosed(Grain.Reclaim());
        Pass(10);

        WhileClosed(Grain.Acquire(InScope(2))).Only(AnswerKind.Unavailable);

        Assert.Equal(TimeSpan.FromSeconds(20), Key.Store.Load(Key.Now).Lease!.Left);
    }

    [Fact]
    public void Reentry_OnceTheStoreAdmitsHolders_GetsItsWholeTtl()
    {
        var lease = Hold(Grain, InScope(1));
        WhileClosed(Grain.Acquire(InScope(2))).Only(AnswerKind.Unavailable);
        Pass(10);

        var grant = Acquire(Grain, InScope(2));

        Assert.Equal((AnswerKind.Granted, lease, InScope(2).Ttl), (grant.Kind, grant.Lease, grant.ValidFor));
    }

    /// <summary>The repeated call of such a hold is answered from memory, so only its confirmation is checked.
    /// </summary>
    [Fact]
    public void Hold_ThatAnotherActivationHasWritten_IsNotConfirmed()
    {
        var lease = Hold(Standby, InScope(1));
        Standby.Acquire(InScope(2));
        Key.Store.Apply(Standby.Effect, Key.Now);
        var next = Key.Start();
        Assert.False(Acquire(next, InScope(2)).Confirmed);

        WhileClosed(next.Confirm(lease, Some.Request(2)), next).Only(AnswerKind.Unavailable);

        WhileClosed(next.Renew(lease), next).Only(AnswerKind.Renewed);
    }

    /// <summary>Another activation may have found the failed write, and granted the hold provisionally.</summary>
    [Fact]
    public void FirstReentry_ThatIsWithdrawn_IsNotConfirmed()
    {
        var lease = Hold(Grain, InScope(1));
        Grain.Acquire(InScope(2));
        Grain.Failed();

        WhileClosed(Grain.Confirm(lease, Some.Request(2))).Only(AnswerKind.Unavailable);
    }

    private Answer[] WhileClosed(Answer[] answers, Rig? at = null) => RunInGracePeriod(at ?? Grain, answers);
}
