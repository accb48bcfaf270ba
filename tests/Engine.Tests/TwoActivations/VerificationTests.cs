using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>When an activation asks the store whether a lease still exists, and what it makes of the answer.</summary>
public sealed class VerificationTests : GrainAndStandby
{
    [Theory]
    [InlineData(0.999, true)]
    [InlineData(1, false)]
    public void Waiter_BehindALeaseOfThisActivation_AsksTheStoreAtOnceOnlyIfItsWaitIsShort(double wait, bool asks)
    {
        Hold(Grain, Request(1));

        Grain.Acquire(2, wait);

        Assert.Equal(asks, Grain.Effect.Verb == StoreVerb.Extend);
        if (asks)
        {
            Assert.Null(Grain.Effect.WaitedFor);
            Assert.Empty(Grain.AnswerFrom(Key.Store));
            Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
        }
    }

    [Fact]
    public void Try_WhoseLeaseIsReleasedDuringItsVerification_IsGranted()
    {
        var lease = Hold(Grain, Request(1));

        var answers = Key.Run(Grain, rig => [.. rig.Acquire(2), .. rig.Release(lease)]);

        answers.To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Try_BehindALeaseThatTheStoreHasLost_IsRefused()
    {
        Hold(Grain, Request(1));
        Grain.Acquire(2);

        Grain.Refused(StoreRefusalKind.Absent).Only(AnswerKind.Busy);
    }

    [Fact]
    public void Try_ThatArrivesDuringTheVerificationOfALoadedLease_GetsItsOwnAtOnce()
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Load(Rig.Foreign);
        rig.Acquire(2);
        rig.Acquire(3);

        rig.Placed().Only(AnswerKind.Busy);

        rig.Placed().To(3, AnswerKind.Busy);
    }

    [Fact]
    public void Waiter_BehindALoadedLeaseInAStoreWithAQueue_PollsBeforeItsEntryExpires()
    {
        var rig = new Rig(manualStore: true, durable: true, sharesReaders: true);
        rig.Load(Rig.Foreign);
        rig.Acquire(2, wait: 15);
        for (var checks = 0; checks < 10; checks++)
        {
            rig.AdvanceTo(rig.Effect.Verb == StoreVerb.None ? rig.Deadline : rig.Now);
            rig.Placed();
        }

        Assert.Equal((StoreVerb.None, StoreWaitQueue.MaxPollInterval), (rig.Effect.Verb, rig.Deadline - rig.Now));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Tries_ToWriteAndToReadBesideAReader_AreAnsweredEachByItsMode(bool isClaimed)
    {
        var lease = Hold(Grain, Request(1, LockMode.Shared));
        if (isClaimed)
        {
            Renew(Standby, lease);
        }

        var answers = Key.Run(Grain, static rig => [.. rig.Acquire(2), .. rig.Read(3)]);

        answers.To(2, AnswerKind.Busy);
        answers.To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Waiter_BehindLoadedReadersWhoseLeaseHasEnded_LoadsBeforeItWrites()
    {
        var lease = Hold(Grain, Request(1, LockMode.Shared));
        Assert.Empty(Key.Run(Standby, static rig => rig.Acquire(2, wait: 20)));
        Release(Grain, lease, 1);
        Standby.AdvanceTo(Standby.Deadline);

        Standby.AnswerFrom(Key.Store);

        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
        Key.Now = Standby.Now;
        Key.Run(Standby, static _ => []).To(2, AnswerKind.Granted);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void Expiry_OfALoadedLease_IsReportedOnlyByItsSuccessorForAWaiter(
        bool hasWaiter, bool leavesItToItsProcess, bool isReported)
    {
        var rig = new Rig(manualStore: true, durable: true, sharesReaders: leavesItToItsProcess);
        rig.Load(Rig.Foreign);
        rig.Advance(hasWaiter ? 0 : 20.5);

        rig.Acquire(2, wait: 60);
        for (var steps = 0; !rig.Facts.Exists(static fact => fact.Kind == LockEventKind.Granted); steps++)
        {
            Assert.InRange(steps, 0, 1000);
            _ = rig.Effect.Verb switch
            {
                StoreVerb.None => rig.AdvanceTo(rig.Deadline),
                StoreVerb.Load => rig.Load(null),
                _ => rig.Placed(),
            };
        }

        Assert.Equal(isReported, rig.Facts.Exists(static fact => fact.Kind == LockEventKind.Expired));
    }

    [Fact]
    public void Expiry_OfTwoLoadedReaders_IsReportedForBoth()
    {
        Hold(Grain, Request(1, LockMode.Shared));
        Hold(Grain, Request(2, LockMode.Shared));
        Key.Run(Standby, static rig => rig.Acquire(3, wait: 60));

        while (!Standby.Facts.Exists(static fact => fact.Kind == LockEventKind.Granted))
        {
            Assert.NotEqual(Decision.NoDeadline, Standby.Deadline);
            Key.Now = Standby.Deadline;
            Key.Run(Standby, static rig => rig.Expire());
        }

        Assert.Equal(2, Standby.Facts.Count(static fact => fact.Kind == LockEventKind.Expired));
    }

    [Fact]
    public void Try_ToWriteThatArrivedBeforeAReadersWrite_IsRefusedByThatWrite()
    {
        var lease = Hold(Grain, Request(1, LockMode.Shared));
        Key.Now += TimeSpan.FromSeconds(1);
        Grain.Now = Key.Now;
        Grain.Renew(lease);
        Grain.Read(2);
        Assert.Empty(Grain.Acquire(3));
        Grain.AnswerFrom(Key.Store).Only(AnswerKind.Renewed);

        var answers = Grain.AnswerFrom(Key.Store);

        answers.To(2, AnswerKind.Granted);
        answers.To(3, AnswerKind.Busy);
    }

    [Fact]
    public void Try_BehindALeaseThatItsClientMayCache_AsksAgainBeforeItIsRefused()
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Load(Rig.Foreign with { Lease = Rig.Foreign.Lease.With(CacheTag.Of(1)) });
        rig.Acquire(2);

        Assert.Empty(rig.Placed());

        Assert.Equal((StoreVerb.None, TimeSpan.FromMilliseconds(1)), (rig.Effect.Verb, rig.Deadline - rig.Now));
    }

    [Theory]
    [InlineData(69, false)]
    [InlineData(70, true)]
    [InlineData(71, true)]
    public void LoadedLease_ThatIsGoneAtItsRenewal_FreesTheLockIfTheStoreHasItsToken(long fence, bool isFree)
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Load(Rig.Foreign);
        rig.Renew(Rig.Foreign.Lease);

        rig.Refused(StoreRefusalKind.Absent, fence: fence).Only(AnswerKind.Lost);

        Assert.Equal(isFree, GrantsAtOnce(rig));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Lease_ThatIsGoneBehindAHigherToken_FreesTheLockUnlessItsHolderIsInProcess(bool isInProcess)
    {
        var rig = Rig.OnStore();
        rig.Acquire(Request(1) with { IsInProcess = isInProcess });
        var grant = rig.Placed().Only(AnswerKind.Granted);
        rig.Advance(1);
        rig.Renew(grant.Lease);

        rig.Refused(StoreRefusalKind.Absent, fence: grant.Token.Value + 1).Only(AnswerKind.Lost);

        Assert.Equal(!isInProcess, GrantsAtOnce(rig));
    }

    [Fact]
    public void FirstLoad_WithALeaseToRemove_IsNeededWithoutAWaiter()
    {
        var stale = default(StaleLeases);
        stale.Add(new(Some.Lease(1), Key.Now, UnlessExtended: false));

        Assert.True(new KeyLoader(mayWriteFirst: true).NeedsFirstLoad(default, stale, Key.Now));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Write_AfterALoadHasBegunOrTheKeyHasMigrated_WaitsForTheLoad(bool hasMigrated)
    {
        var loader = new KeyLoader(mayWriteFirst: true);
        if (hasMigrated)
        {
            loader.OnMigrated(Grain.Leave(), Key.Now);
        }
        else
        {
            loader.Start();
        }

        Assert.False(loader.MayWriteFirst);
    }

    [Fact]
    public void Migration_WithoutADurableStore_NeedsNoLoad()
    {
        var machine = new LockMachine(LockLimits.Default);

        machine.TakeOver(new() { Waiting = [Request(1)] }, Grain.Moment);

        Assert.False(machine.NeedsRestore);
    }

    private static bool GrantsAtOnce(Rig rig)
    {
        List<Answer> answers = [.. rig.Acquire(2)];
        while (answers.Count == 0)
        {
            answers.AddRange(rig.Effect.Verb == StoreVerb.Load ? rig.Load(null) : rig.Placed());
        }

        return Assert.Single(answers).Kind == AnswerKind.Granted;
    }
}
