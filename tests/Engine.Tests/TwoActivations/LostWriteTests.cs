using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A failover has lost the last write of one activation, which the other has never seen.</summary>
public class LostWriteTests : GrainAndStandby
{
    [Fact]
    public void ReadLease_WhoseUpgradeWasLost_AdmitsNoReaderAfterItsRelease()
    {
        var lease = Hold(Grain, Request(1, LockMode.Upgradeable));
        var replica = Key.Store.Copy();
        Acquire(Grain, Upgrade(lease));
        var next = Key.StartAfterFailover(replica);

        Assert.Equal(AnswerKind.Released, Key.Ask(next, rig => rig.Release(lease)));

        Assert.Equal(AnswerKind.Busy, Acquire(next, Request(3, LockMode.Shared)).Kind);
    }

    [Theory]
    [InlineData(false, false, AnswerKind.Granted)]
    [InlineData(false, true, AnswerKind.Busy)]
    [InlineData(true, false, AnswerKind.Granted)]
    [InlineData(true, true, AnswerKind.Busy)]
    public void Lease_ThatComesBackAfterItsRelease_IsReplacedUnlessItWasResumed(
        bool isGrantedElsewhere, bool isResumed, AnswerKind expected)
    {
        var lease = Hold(isGrantedElsewhere ? Key.Start() : Grain, Request(1));
        var replica = Key.Store.Copy();
        Release(Grain, lease, 1);
        Key.GoBackTo(replica);
        Pass(5);
        if (isResumed)
        {
            Assert.Equal(AnswerKind.Renewed, Key.Ask(Standby, rig => rig.Resume(lease)));
        }

        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(expected, Acquire(Grain, Request(2)).Kind);
    }

    [Fact]
    public void Lease_ThatIsResumedBetweenItsLoadAndItsRemoval_Stays()
    {
        var lease = Hold(Grain, Request(1));
        var replica = Key.Store.Copy();
        Release(Grain, lease, 1);
        Key.GoBackTo(replica);
        Grain.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);
        Assert.True(Grain.Effect is { Verb: StoreVerb.Remove, OldEpoch: 0, UnsharedEpoch: StoreEffect.NoEpoch });
        Pass(5);
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Standby, rig => rig.Resume(lease)));

        Key.Run(Grain, static _ => []);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void Grant_WhoseReplyIsHandledAfterTheReportOfItsLoss_IsRestored()
    {
        var replica = Key.Store.Copy();
        Grain.Acquire(Request(1));
        Key.Store.Apply(Grain.Effect, Key.Now);
        Key.GoBackTo(replica);
        Grain.Reclaim();

        var grant = Key.Run(Grain, static rig => rig.Placed()).Only(AnswerKind.Granted);

        Assert.Equal(grant.Lease, Key.Store.LeaseAt(Key.Now));
    }

    [Fact]
    public void Renewal_ThatWasRefusedForAClaimWhichIsThenLost_Succeeds()
    {
        var lease = Hold(Grain, Request(1, LockMode.Semaphore));
        var replica = Key.Store.Copy();
        Renew(Standby, lease);
        Grain.Now = Key.Now;
        Grain.Renew(lease);
        Grain.AnswerFrom(Key.Store);
        Key.GoBackTo(replica);

        Key.Run(Grain, static _ => []).Only(AnswerKind.Renewed);
    }

    [Fact]
    public void MigratedLease_WhoseVerificationMeetsAnEarlierLease_IsNotEnded()
    {
        var earlier = Hold(Grain, Request(1));
        var replica = Key.Store.Copy();
        Release(Grain, earlier, 1);
        Hold(Grain, Request(2));
        var next = Key.Start();
        next.TakeOver(Grain.Leave());
        Acquire(next, Request(3));
        Key.GoBackTo(replica);
        next.Acquire(4);

        next.AnswerFrom(Key.Store);

        Assert.Equal((StoreVerb.Extend, LockState.Held), (next.Effect.Verb, next.Snapshot().State));
    }

    [Fact]
    public void NestedReader_OfALeaseThatAdmitsNoHolder_AsksTheStoreAtIntervals()
    {
        var scope = Some.Scope("a");
        Hold(Grain, Request(1, LockMode.Shared) with { ReentrancyScope = scope });
        Grain.Acquire(2, wait: 9);
        Grain.Acquire(Request(3, LockMode.Shared) with { ReentrancyScope = scope, Wait = TimeSpan.FromSeconds(9) });

        Grain.ExtendedForHoldersOnly();
        Grain.ExtendedForHoldersOnly(); // This one takes the reader out of the journal.

        Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
        Grain.Advance(0.05);
        Key.Now = Grain.Now;
        Key.Run(Grain, static _ => []).To(3, AnswerKind.Granted);
    }

    /// <summary>The journal lists a new holder until the next write, although the store has admitted none.</summary>
    [Theory]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Semaphore, true)]
    public void Holder_ThatAnotherActivationHasRecordedButNotAdmitted_IsNotAdmittedHere(LockMode mode, bool confirms)
    {
        var first = Hold(Standby, Request(1, mode));
        var request = Request(2, mode) with { NeedsConfirm = confirms, AlwaysConfirms = confirms };
        Standby.Acquire(request, Some.Lease(2));
        Key.Store.Apply(Standby.Effect, Key.Now);
        var next = Key.Start();

        var answers = RunInGracePeriod(next, next.Acquire(request, Some.Lease(3)));
        if (answers is [{ Kind: AnswerKind.Granted, Confirmed: false } offer])
        {
            answers = RunInGracePeriod(next, next.Confirm(offer.Lease, request.Id));
        }

        answers.Only(AnswerKind.Unavailable);
        RunInGracePeriod(next, next.Renew(first)).Only(AnswerKind.Renewed);
    }

    [Fact]
    public void ProxiedWaiter_ThatHasSeenTheStoreFail_ReentersOnlyProvisionally()
    {
        var waiting = InScope(2) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero, IsProxied = true };
        Grain.Acquire(waiting with { Caller = "moved to a standby" });
        Grain.Failed();
        var lease = Hold(Standby, InScope(3));
        Pass(0.1);
        Key.Run(Grain, static rig => rig.Expire());
        Release(Grain, lease, 3);

        PassConfirmWindow(Grain);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void PushedHold_BesideAnUnconfirmedOne_IsConfirmedByName()
    {
        var held = Hold(Grain, Request(1));
        var waiting = InScope(2) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero, IsProxied = true };
        Acquire(Grain, Overdue(waiting) with { Caller = "gone" });
        Acquire(Grain, waiting with { Id = Some.Request(3), Caller = "present" });
        Grain.Release(held);
        Grain.AnswerFrom(Key.Store);

        var pushed = Grain.AnswerFrom(Key.Store).To(3, AnswerKind.Granted);

        Assert.True(pushed.NeedsProxyConfirm);
    }
}
