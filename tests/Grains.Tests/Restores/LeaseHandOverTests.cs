using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Contracts;
using LockActors.Engine;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests;

/// <summary>The former owner of a key restores its lease until the next one has claimed it.</summary>
public sealed class LeaseHandOverTests : IDisposable
{
    private static readonly LockKey Key = "k";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongTtl = TimeSpan.FromMinutes(10);

    private readonly SimClock _clock = new();
    private readonly FakeRestorePeers _peers = new();
    private readonly FakeDataLossDetector _detector = new();
    private readonly SharedLeaseStore _store;
    private readonly List<IDisposable> _owned = [];
    private readonly ActorTable _former;
    private readonly ActorTable _next;

    public LeaseHandOverTests()
    {
        _store = new(_clock);
        _former = StartSilo(_peers);
        _next = StartSilo(new FakeRestorePeers());
        _peers.Remove(FakeRestorePeers.Second);
        _peers.OnClaim = CoordinatorOf(_next).HandOvers.ClaimAsync;
    }

    public static IEnumerable<object[]> Owners =>
        from mode in Enum.GetValues<LockMode>()
        from isStandby in new[] { false, true }
        select new object[] { mode, isStandby };

    public void Dispose() => _owned.ForEach(static each => each.Dispose());

    [Theory]
    [MemberData(nameof(Owners))]
    public async Task Lease_ThatNoGrainHasClaimed_IsRestoredByItsFormerOwner(LockMode mode, bool isStandby)
    {
        var (grant, former, _) = await HandOverAsync(mode, isStandby);
        await CheckAsync();

        _store.Forget(Key);
        await CheckAsync();
        await Poll.UntilAsync(
            () =>
            {
                former.Reclaim();
                _clock.Advance(0.01);
                return !_store[Key].LeaseAt(_clock.Now).IsNone;
            },
            "the restored lease",
            Patience);

        Assert.Equal([former], _former.FormerOwners.All());
        Assert.Equal(RenewOutcome.Unavailable, (await former.RenewAsync(grant.LeaseId, grant.Ttl).Soon()).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon()).Outcome);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Lease_OfAStandby_IsClaimedByAGrainThatDidNotKnowIt(LockMode mode)
    {
        var (grant, _, _) = await HandOverAsync(mode, isStandby: true);
        var grain = GrainOfNext();

        await CheckAsync();

        Assert.True(_former.FormerOwners.IsEmpty);
        Assert.True(grain.Restores(grant.Token));
    }

    /// <summary>An empty store accepts the write of a grain whose memory lacks the standby's holders.</summary>
    [Fact]
    public async Task Claim_WhileTheStoreMayHaveLostData_DoesNotCount()
    {
        await HandOverAsync(LockMode.Shared, isStandby: true);
        GrainOfNext();
        _detector.AnswersProbes = false;

        await CheckAsync();
        Assert.False(_former.FormerOwners.IsEmpty);

        _detector.AnswersProbes = true;
        await CheckAsync();
        Assert.True(_former.FormerOwners.IsEmpty);
    }

    /// <summary>Without migration state, the grain knows only the holders that the store had when it was read.
    /// </summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Claim_OfALeaseWithSeveralHoldsWhileTheStoreMayHaveLostData_DoesNotCount(LockMode mode)
    {
        var (grant, _) = await HandOverWithTwoHoldsAsync(mode);
        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        _detector.AnswersProbes = false;

        await CheckAsync();
        Assert.False(_former.FormerOwners.IsEmpty);

        _detector.AnswersProbes = true;
        await CheckAsync();
        Assert.True(_former.FormerOwners.IsEmpty);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Claim_WithMigrationState_CountsAlthoughTheStoreMayHaveLostData(LockMode mode)
    {
        var (grant, left) = await HandOverWithTwoHoldsAsync(mode);
        GrainOfNext().TakeOver(left);
        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        _detector.AnswersProbes = false;

        await CheckAsync();

        Assert.True(_former.FormerOwners.IsEmpty);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Claim_WithTheStateOfAGrainThatMissedItsOwn_DoesNotCountWhileTheStoreMayHaveLostData(LockMode mode)
    {
        var (grant, _) = await HandOverWithTwoHoldsAsync(mode);
        var between = StartSilo(new FakeRestorePeers());
        var withoutState = between.Get(Key, Host(isStandby: false));
        await withoutState.RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        GrainOfNext().TakeOver((await between.HandOverAsync(withoutState, default).Soon())!);
        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        _detector.AnswersProbes = false;

        await CheckAsync();

        Assert.False(_former.FormerOwners.IsEmpty);
    }

    /// <summary>The grain has claimed the lease on a replica, and the former owner has restored the second hold after
    /// that. The grain is then the only restorer.</summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Hold_ThatOnlyTheFormerOwnerHasRestored_SurvivesASecondDataLoss(LockMode mode)
    {
        var former = _former.Get(Key, Host(isStandby: false));
        var first = PausingCluster.Request(mode) with { ReentrancyScope = Some.Scope("a") };
        var grant = (await former.AcquireAsync(first).Soon()).Grant!;
        var replica = _store[Key].Copy();
        Assert.True((await former.AcquireAsync(first with { Id = RequestId.New() }).Soon()).IsGranted);
        await _former.HandOverAsync(former, default).Soon();
        _store.GoBackTo(Key, replica);
        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        await RestoreAsync(former);
        await CheckAsync();
        Assert.True(_former.FormerOwners.IsEmpty);

        _store.Forget(Key);
        await RestoreAsync(GrainOfNext());
        await GrainOfNext().ReleaseAsync(grant.LeaseId, first.Id).Soon();

        var rival = await GrainOfNext().AcquireAsync(new() { Id = RequestId.New(), Wait = TimeSpan.Zero }).Soon();
        Assert.Equal(LockOutcome.Busy, rival.Outcome);
    }

    /// <summary>The next silo has granted the lease as a standby. Its actor is in use, so it drops the migration state.
    /// </summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Hold_ThatTheGrantingSiloHasMissed_SurvivesADataLossAfterAMigrationThere(LockMode mode)
    {
        var first = PausingCluster.Request(mode) with { ReentrancyScope = Some.Scope("a") };
        var grant = (await GrainOfNext().AcquireAsync(first).Soon()).Grant!;
        var former = _former.Get(Key, Host(isStandby: false));
        Assert.True((await former.AcquireAsync(first with { Id = RequestId.New() }).Soon()).IsGranted);
        GrainOfNext().TakeOver((await _former.HandOverAsync(former, default).Soon())!);
        await CheckAsync();

        _store.Forget(Key);
        await RestoreAsync(GrainOfNext());
        await RestoreAsync(former);
        await GrainOfNext().ReleaseAsync(grant.LeaseId, first.Id).Soon();

        var rival = await GrainOfNext().AcquireAsync(new() { Id = RequestId.New(), Wait = TimeSpan.Zero }).Soon();
        Assert.Equal(LockOutcome.Busy, rival.Outcome);
    }

    /// <summary>The replica lacks a long renewal. The holder still relies on it, because no renewal shortens a lease.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Validity_ThatOnlyTheFormerOwnerKnows_SurvivesAClaimWithAShorterTtl(bool losesDataAgain)
    {
        var former = _former.Get(Key, Host(isStandby: false));
        var grant = (await former.AcquireAsync(PausingCluster.Request()).Soon()).Grant!;
        var replica = _store[Key].Copy();
        await former.RenewAsync(grant.LeaseId, LongTtl).Soon();
        await _former.HandOverAsync(former, default).Soon();
        _store.GoBackTo(Key, replica);
        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        _detector.AnswersProbes = false;
        await CheckAsync();

        _detector.AnswersProbes = true;
        await RestoreAsync(former);
        await CheckAsync();
        Assert.True(_former.FormerOwners.IsEmpty);
        if (losesDataAgain)
        {
            _store.Forget(Key);
            await RestoreAsync(GrainOfNext());
        }

        Assert.True(_store[Key].Load(_clock.Now).Lease!.Left >= LongTtl);
    }

    [Fact]
    public async Task Claim_ThatOutlastsTheFormerOwnersLease_NeedsNoFurtherLoad()
    {
        var (grant, _, _) = await HandOverAsync();
        _clock.Pause(TimeSpan.FromSeconds(1));
        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        var loads = _store.Loads;

        await CheckAsync();

        Assert.Equal((true, loads), (_former.FormerOwners.IsEmpty, _store.Loads));
    }

    [Fact]
    public async Task Lease_ThatIsMissingWhileTheStoreMayHaveLostData_DoesNotCountAsEnded()
    {
        await HandOverAsync();
        _store[Key].LoseData(withFence: false);
        _detector.AnswersProbes = false;

        await CheckAsync();

        Assert.False(_former.FormerOwners.IsEmpty);
    }

    [Fact]
    public async Task Lease_WhoseStateHasMigrated_IsClaimedWithoutAWrite()
    {
        var (_, _, left) = await HandOverAsync();
        GrainOfNext().TakeOver(left);
        var stored = _store[Key].Load(_clock.Now).Lease;

        await CheckAsync();

        Assert.True(_former.FormerOwners.IsEmpty);
        Assert.Equal(stored, _store[Key].Load(_clock.Now).Lease);
    }

    [Fact]
    public async Task Lease_ThatTheNextOwnerHasOnlyLoaded_IsClaimedAtItsRenewal()
    {
        var (grant, _, _) = await HandOverAsync();
        await GrainOfNext().LoadAsync().Soon();
        await CheckAsync();
        Assert.False(_former.FormerOwners.IsEmpty);

        await GrainOfNext().RenewAsync(grant.LeaseId, grant.Ttl).Soon();
        await CheckAsync();

        Assert.True(_former.FormerOwners.IsEmpty);
    }

    [Fact]
    public async Task Lease_ThatAnotherStandbyServes_IsNotClaimed()
    {
        var (grant, _, _) = await HandOverAsync();
        await _next.Get(Key, Host(isStandby: true)).RenewAsync(grant.LeaseId, grant.Ttl).Soon();

        await CheckAsync();

        Assert.False(_former.FormerOwners.IsEmpty);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Lease_ThatWasReleasedElsewhere_IsNoLongerRestored(LockMode mode)
    {
        var (grant, former, _) = await HandOverAsync(mode);
        await GrainOfNext().ReleaseAsync(grant.LeaseId).Soon();

        await CheckAsync();

        Assert.True(_former.FormerOwners.IsEmpty);
        Assert.False(former.Restores(grant.Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stop_ReportsWhetherEveryLeaseWasClaimed(bool migrates)
    {
        var (_, _, left) = await HandOverAsync();
        if (migrates)
        {
            GrainOfNext().TakeOver(left);
        }

        var stopping = CoordinatorOf(_former).StopAsync(default);
        _clock.Advance(2);
        await stopping.Soon();

        Assert.Equal(migrates, Assert.Single(_peers.Sent).Report.HasHandedOverAll);
    }

    [Fact]
    public async Task Lease_ThatHasExpired_IsNoLongerRestored()
    {
        var (grant, _, _) = await HandOverAsync();
        _store.Forget(Key);

        _clock.Pause(grant.Ttl);
        await CheckAsync();
        Assert.False(_former.FormerOwners.IsEmpty);
        _clock.Pause(Drift.Of(grant.Ttl));
        await CheckAsync();

        Assert.True(_former.FormerOwners.IsEmpty);
    }

    [Fact]
    public async Task Actor_ThatFails_LeavesItsLeaseUnclaimed()
    {
        _former.Replace(_former.Get(Key));

        var report = await CoordinatorOf(_former).ReportIfRestoredAsync("run");

        Assert.True(report!.UnclaimedFor > LockRequest.DefaultTtl);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task LongLease_IsReportedUntilItsRelease(LockMode mode)
    {
        for (var round = 0; round < 2; round++)
        {
            var request = PausingCluster.Request(mode) with { Ttl = LongTtl };
            var grant = (await _former.Get(Key).AcquireAsync(request).Soon()).Grant!;
            _clock.Advance(60);
            Assert.True(await LongLeasesOfAsync(_former) >= LongTtl - TimeSpan.FromSeconds(60));

            await _former.Get(Key).ReleaseAsync(grant.LeaseId).Soon();
            _clock.Advance(LongLeaseBound.ScanInterval);

            Assert.True(_peers.Sent.Last().Report.LongLeasesFor < TimeSpan.FromSeconds(1));
        }
    }

    [Fact]
    public async Task LongLease_ThatChangesHands_IsReportedByItsRestorer()
    {
        var (_, _, left) = await HandOverAsync(ttl: LongTtl);
        _clock.Advance(20);
        Assert.True(await LongLeasesOfAsync(_former) >= LongTtl - TimeSpan.FromSeconds(20));

        GrainOfNext().TakeOver(left);
        await CheckAsync();
        _clock.Advance(20);

        Assert.Equal(TimeSpan.Zero, await LongLeasesOfAsync(_former));
        Assert.True(await LongLeasesOfAsync(_next) >= LongTtl - TimeSpan.FromSeconds(40));
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Lease_ThatAnOutdatedGrainHasRestoredAndRemoved_CountsAsUnclaimed(LockMode mode)
    {
        var (ofGrain, _) = await RestoreWithoutHolderOfStandbyAsync(mode);
        await GrainOfNext().ReleaseAsync(ofGrain).Soon();

        _former.Get(Key).Reclaim();

        var report = await CoordinatorOf(_former).ReportIfRestoredAsync("run");
        Assert.True(report!.UnclaimedFor > LockRequest.DefaultTtl);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Holder_ThatAnOutdatedRestoreLacks_IsNotReportedAsLost(LockMode mode)
    {
        var (_, ofStandby) = await RestoreWithoutHolderOfStandbyAsync(mode);
        _detector.AnswersProbes = false;
        Assert.Equal(RenewOutcome.Unavailable, await RenewAsync());

        _detector.AnswersProbes = true;
        _former.Get(Key).Reclaim();

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync());
        Assert.Equal(TimeSpan.Zero, (await CoordinatorOf(_former).ReportIfRestoredAsync("run"))!.UnclaimedFor);

        async Task<RenewOutcome> RenewAsync() =>
            (await GrainOfNext().RenewAsync(ofStandby, LockRequest.DefaultTtl).Soon()).Outcome;
    }

    /// <summary>The clock only pauses, so that the coordinator's own timer makes no checks.</summary>
    [Fact]
    public async Task Lease_ThatStaysUnclaimed_IsOfferedAfterPausesThatDoubleUpToFourSeconds()
    {
        var offers = 0;
        _peers.OnClaim = leases =>
        {
            Interlocked.Increment(ref offers);
            return Task.FromResult(new HandOverClaim[leases.Length]);
        };
        await HandOverAsync();

        foreach (var (round, pause) in new[] { 250, 500, 1_000, 2_000, 4_000, 4_000 }.Index())
        {
            Assert.Equal(round, await OffersAfterAsync(pause - 1));
            Assert.Equal(round + 1, await OffersAfterAsync(1));
        }

        async Task<int> OffersAfterAsync(int milliseconds)
        {
            _clock.Pause(TimeSpan.FromMilliseconds(milliseconds));
            await CoordinatorOf(_former).HandOvers.CheckAsync().Soon();
            return offers;
        }
    }

    /// <summary>Such a lease has the default TTL of 30 s, unless the longest TTL is shorter.</summary>
    [Theory]
    [InlineData(600, 30_302)]
    [InlineData(10, 10_102)]
    public async Task Silo_AfterEachWriteOfAStandby_ReportsItUntilThatLeaseHasExpired(int maxTtl, int milliseconds)
    {
        var limits = LockLimits.Default.WithMaxTtl(TimeSpan.FromSeconds(maxTtl));
        var coordinator = CoordinatorOf(StartSilo(new FakeRestorePeers(), limits));
        for (var round = 0; round < 2; round++)
        {
            coordinator.OnStandbyWriting();

            Assert.True(await ReportsAfterAsync(milliseconds - 1));
            Assert.False(await ReportsAfterAsync(1));
        }

        async Task<bool> ReportsAfterAsync(int pause)
        {
            _clock.Pause(TimeSpan.FromMilliseconds(pause));
            return (await coordinator.ReportIfRestoredAsync("run"))!.HasServedAsStandby;
        }
    }

    private static async Task<TimeSpan> LongLeasesOfAsync(ActorTable silo) =>
        (await CoordinatorOf(silo).ReportIfRestoredAsync("run"))!.LongLeasesFor;

    private static Task RestoreAsync(LockActor actor)
    {
        actor.Reclaim();
        return Poll.UntilAsync(() => !actor.MayHaveLostLease, "the restore", Patience);
    }

    private static RestoreCoordinator CoordinatorOf(ActorTable silo) => (RestoreCoordinator)silo.Coordinator!;

    private static ActorHost Host(bool isStandby) => new(isStandby);

    private LockActor GrainOfNext() => _next.Get(Key, Host(isStandby: false));

    private Task CheckAsync() => CoordinatorOf(_former).HandOvers.CheckAsync(isUrgent: true).Soon();

    private async Task<(LockGrant Grant, LockActor Former, LeftKey Left)> HandOverAsync(
        LockMode mode = LockMode.Exclusive, bool isStandby = false, TimeSpan? ttl = null)
    {
        var actor = _former.Get(Key, Host(isStandby));
        var request = PausingCluster.Request(mode) with { Ttl = ttl ?? LockRequest.DefaultTtl };
        var reply = await actor.AcquireAsync(request).Soon();
        return (reply.Grant!, actor, (await _former.HandOverAsync(actor, default).Soon())!);
    }

    private async Task<(LockGrant First, LeftKey Left)> HandOverWithTwoHoldsAsync(LockMode mode)
    {
        var actor = _former.Get(Key, Host(isStandby: false));
        var request = PausingCluster.Request(mode) with { ReentrancyScope = Some.Scope("a") };
        var first = await actor.AcquireAsync(request).Soon();
        Assert.True((await actor.AcquireAsync(request with { Id = RequestId.New() }).Soon()).IsGranted);
        return (first.Grant!, (await _former.HandOverAsync(actor, default).Soon())!);
    }

    private async Task<(LeaseId OfGrain, LeaseId OfStandby)> RestoreWithoutHolderOfStandbyAsync(LockMode mode)
    {
        var ofGrain = await HoldAsync(GrainOfNext());
        var ofStandby = await HoldAsync(_former.Get(Key, Host(isStandby: true)));
        _store.Forget(Key);
        GrainOfNext().Reclaim();
        return (ofGrain, ofStandby);

        async Task<LeaseId> HoldAsync(LockActor actor)
        {
            var request = PausingCluster.Request(mode) with
            {
                Ttl = LockRequest.DefaultTtl / 2,
                Limit = mode == LockMode.Semaphore ? 2 : 0,
            };
            return (await actor.AcquireAsync(request).Soon()).Grant!.LeaseId;
        }
    }

    private ActorTable StartSilo(IRestorePeers peers, LockLimits? limits = null)
    {
        limits ??= LockLimits.Default;
        var table = new ActorTable(limits, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock))
        {
            Service = 1,
            RecordsHolders = true,
        };
        var coordinator = new RestoreCoordinator(table, _detector, peers, default, NullLogger.Instance, _clock);
        table.Coordinator = coordinator;
        _owned.AddRange(coordinator, table);
        return table;
    }

    private sealed record ActorHost(bool IsStandby) : IActorActivation
    {
        public void Push(in Answer answer)
        {
        }

        public void OnRetired()
        {
        }
    }
}
