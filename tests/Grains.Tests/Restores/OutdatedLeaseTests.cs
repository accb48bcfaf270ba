using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>A lease that a silo may have restored from outdated memory serves its holders, and admits no new one.
/// </summary>
public sealed class OutdatedLeaseTests : IDisposable
{
    private static readonly LockKey Key = "k";

    private readonly SimClock _clock = new();
    private readonly FakeCoordinator _coordinator = new();
    private readonly ReentrancyScope _scope = ReentrancyScope.New();
    private readonly SharedLeaseStore _store;
    private readonly ActorTable _table;

    public OutdatedLeaseTests()
    {
        _store = new(_clock);
        _table = new(LockLimits.Default, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock))
        {
            RecordsHolders = true,
            Coordinator = _coordinator,
        };
    }

    /// <summary>When the store loses its data, relative to the load that follows a migration.</summary>
    public enum Loss
    {
        BeforeTheLoad,
        UnnoticedAtTheLoad,
        DuringTheLoad,
        AfterTheLoad,
        AfterTheLoadAndASilence,
    }

    public static TheoryData<LockMode> Modes => [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore];

    public static IEnumerable<object[]> ModesAndLosses =>
        from mode in new[] { LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore }
        from loss in Enum.GetValues<Loss>()
        select new object[] { mode, loss };

    private LockActor Actor => _table.Get(Key);

    public void Dispose() => _table.Dispose();

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_WhileOtherSilosMayRestoreALaterOne_AdmitsNoHolder(LockMode mode)
    {
        var held = (await TryAsync(mode)).Grant!;
        _coordinator.IsExtending = true;
        Restore();

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(mode)).Outcome);

        _coordinator.IsExtending = false;
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatWasRestoredAfterASilence_AdmitsNoHolderUntilItIsRenewed(LockMode mode)
    {
        var held = (await TryAsync(mode)).Grant!;
        _table.OnSilenceEnded();
        Restore();

        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(mode)).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
    }

    /// <summary>The silo learns of the standby only from the other silos' answers, after its own restore.</summary>
    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatWasRestoredBesideAStandby_AdmitsNoHolderUntilItIsRenewed(LockMode mode)
    {
        var held = (await TryAsync(mode)).Grant!;
        Restore();
        _coordinator.HasLossBesideStandby = true;

        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(mode)).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
    }

    [Fact]
    public async Task Reentry_ThatWasRefusedAndRepeated_IsNotGrantedUntilTheLeaseIsRenewed()
    {
        var held = (await TryAsync(LockMode.Exclusive)).Grant!;
        _table.OnSilenceEnded();
        Restore();
        var reentry = new LockRequest { Id = RequestId.New(), ReentrancyScope = _scope, AlwaysConfirms = true };
        Assert.Equal(LockOutcome.Unavailable, (await Actor.AcquireAsync(reentry).Soon()).Outcome);

        _clock.Advance(1);
        Assert.Equal(LockOutcome.Unavailable, (await Actor.AcquireAsync(reentry).Soon()).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(LockOutcome.Granted, (await Actor.AcquireAsync(reentry).Soon()).Outcome);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_AfterOnlyASilenceOrOnlyARestore_AdmitsHolders(LockMode mode)
    {
        await TryAsync(mode);

        Restore();
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
        _table.OnSilenceEnded();
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatAnotherSiloMayHaveRestored_AdmitsNoHolderUntilItIsRenewed(LockMode mode)
    {
        var held = (await TryAsync(mode)).Grant!;
        await _table.LeaveAsync(Actor, default).Soon();
        _coordinator.HasRecentLoss = true;

        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(mode)).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatWasRestoredFromMigrationState_AdmitsNoHolderUntilItIsRenewed(LockMode mode)
    {
        var held = (await TryAsync(mode)).Grant!;
        var left = await _table.LeaveAsync(Actor, default).Soon();
        _store.Forget(Key);
        _coordinator.IsExtending = true;
        Actor.TakeOver(left!);
        await Actor.LoadAsync().Soon();
        _coordinator.IsExtending = false;

        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(mode)).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(LockOutcome.Granted, (await TryAsync(mode)).Outcome);
    }

    /// <summary>In release 64e20ad1, a restart of Redis kept no caller from joining a lock that had migrated.</summary>
    [Theory]
    [MemberData(nameof(ModesAndLosses))]
    public async Task MigratedLease_AdmitsHoldersAfterARestoreOnlyIfItWasLoadedBeforeTheLoss(LockMode mode, Loss loss)
    {
        await TryAsync(mode);
        var left = await _table.LeaveAsync(Actor, default).Soon();
        _clock.Advance(1);
        _coordinator.IsExtending = loss == Loss.DuringTheLoad;
        _coordinator.HasRecentLoss = loss == Loss.BeforeTheLoad;
        _coordinator.HasUnnoticedLoss = loss == Loss.UnnoticedAtTheLoad;
        Actor.TakeOver(left!);
        await Actor.LoadAsync().Soon();
        _coordinator.IsExtending = true;
        _coordinator.HasRecentLoss = true;
        if (loss == Loss.AfterTheLoadAndASilence)
        {
            _table.OnSilenceEnded();
        }

        Restore();
        _coordinator.IsExtending = false;

        var expected = loss == Loss.AfterTheLoad ? LockOutcome.Granted : LockOutcome.Unavailable;
        Assert.Equal(expected, (await TryAsync(mode)).Outcome);
    }

    /// <summary>The silo has restored its own leases before the state arrives, or its probe for a loss gets no answer.
    /// A write of another activation has put the lease into a later epoch, which lacks the second hold.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task MigratedHold_ThatArrivesAfterAFailoverHasLostIt_KeepsOthersOut(bool isLossNoticed)
    {
        var first = new LockRequest { Id = RequestId.New(), ReentrancyScope = _scope };
        var lease = (await Actor.AcquireAsync(first).Soon()).Grant!.LeaseId;
        var replica = _store[Key].Copy();
        await TryAsync(LockMode.Exclusive);
        var left = await _table.LeaveAsync(Actor, default).Soon();
        _store.GoBackTo(Key, replica);
        using var other = NewTableOfSameService();
        var third = first with { Id = RequestId.New() };
        Assert.True((await other.Get(Key).AcquireAsync(third).Soon()).IsGranted);
        _coordinator.IsExtending = isLossNoticed;
        _coordinator.HasUnnoticedLoss = !isLossNoticed;

        Actor.TakeOver(left!);
        if (!isLossNoticed)
        {
            await Actor.LoadAsync().Soon();
            _coordinator.HasUnnoticedLoss = false;
            Actor.Reclaim();
        }

        await Actor.ReleaseAsync(lease, first.Id).Soon();
        await Actor.ReleaseAsync(lease, third.Id).Soon();

        _coordinator.IsExtending = false;
        var rival = await Actor.AcquireAsync(new() { Id = RequestId.New(), Wait = TimeSpan.Zero }).Soon();
        Assert.Equal(LockOutcome.Busy, rival.Outcome);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, LockMode.Shared, 1)]
    public async Task Timeout_AtAClosedLease_CountsAsAStoreFailureOnlyIfNoHolderWasInItsWay(
        LockMode held, LockMode wanted, int storeFailures)
    {
        await TryAsync(held);
        _table.OnSilenceEnded();
        Restore();
        var wait = TimeSpan.FromSeconds(1);
        var waiting = Actor.AcquireAsync(new() { Id = RequestId.New(), Mode = wanted, Wait = wait, Hold = 2 * wait });

        _clock.Advance(1);

        await waiting.Soon();
        var report = _table.Monitor.ReadContention(ContentionWindow.Of(null, _clock.GetUtcNow()), []);
        var family = Assert.Single(report.Families);
        Assert.Equal(
            (1 - storeFailures, storeFailures), (family.Timeouts, family.Failures?.StoreUnavailable ?? 0));
    }

    [Fact]
    public async Task Write_DuringWhichAnExtensionBeginsAndEnds_AdmitsNoHolder()
    {
        await TryAsync(LockMode.Shared);

        _coordinator.EndsExtensionsAllTheTime = true;

        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(LockMode.Shared)).Outcome);
    }

    /// <summary>A look for an unnoticed loss would double the round trips of every such query.</summary>
    [Theory]
    [InlineData(false, LockState.Free)]
    [InlineData(true, LockState.Paused)]
    public async Task LockWithoutALease_IsShownAsPaused_OnlyAfterALossThatWasNoticed(bool isNoticed, LockState shown)
    {
        _coordinator.HasUnnoticedLoss = !isNoticed;
        _coordinator.IsExtending = isNoticed;

        Assert.Equal(shown, (await Actor.DescribeAsync().Soon())!.State);
    }

    /// <summary>This activation has only loaded the lease, so it relies on another one to restore it.</summary>
    [Theory]
    [InlineData(true, RenewOutcome.Unavailable)]
    [InlineData(false, RenewOutcome.Lost)]
    public async Task Renewal_WhoseRefusedClaimLoadsAFreeKey_IsLostOnlyWithoutADataLoss(
        bool hasLoss, RenewOutcome outcome)
    {
        using var first = NewTableOfSameService();
        using var second = NewTableOfSameService();
        var held = (await first.Get(Key).AcquireAsync(new() { Id = RequestId.New(), Mode = LockMode.Shared })).Grant!;
        await Actor.ReleaseAsync(Some.Lease(1)).Soon();
        _clock.Advance(1);
        await second.Get(Key).RenewAsync(held.LeaseId, held.Ttl).Soon();
        var load = new TaskCompletionSource();
        _store.LoadGate = load.Task;
        var renewal = Actor.RenewAsync(held.LeaseId, held.Ttl).AsTask();

        _store.Forget(Key);
        _coordinator.HasUnnoticedLoss = hasLoss;
        load.SetResult();

        Assert.Equal(outcome, (await renewal.Soon()).Outcome);
    }

    /// <summary>This activation has only loaded the upgrade, and a replica that lacks it is promoted.</summary>
    [Fact]
    public async Task Renewal_WhoseRefusedClaimLoadsAnEarlierLease_IsNotLostAfterADataLoss()
    {
        using var first = NewTableOfSameService();
        var reading = new LockRequest { Id = RequestId.New(), Mode = LockMode.Upgradeable };
        var held = (await first.Get(Key).AcquireAsync(reading).Soon()).Grant!;
        var replica = _store[Key].Copy();
        var upgrade = reading with { Id = RequestId.New(), Raises = held.LeaseId, Wait = TimeSpan.Zero };
        Assert.True((await first.Get(Key).AcquireAsync(upgrade).Soon()).IsGranted);
        await Actor.LoadAsync().Soon();

        _store.GoBackTo(Key, replica);
        _coordinator.HasUnnoticedLoss = true;

        Assert.Equal(RenewOutcome.Unavailable, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
    }

    /// <summary>The store has the same lease as before the loaded claim, which has admitted the caller.</summary>
    [Fact]
    public async Task Renewal_WhoseRefusedClaimLoadsAnEarlierClaim_IsNotLostAfterADataLoss()
    {
        using var first = NewTableOfSameService();
        using var second = NewTableOfSameService();
        var permit = new LockRequest { Id = RequestId.New(), Mode = LockMode.Semaphore, Limit = 2 };
        await first.Get(Key).AcquireAsync(permit).Soon();
        var earlier = _store[Key].Copy();
        _clock.Advance(1);
        var held = (await second.Get(Key).AcquireAsync(permit with { Id = RequestId.New() }).Soon()).Grant!;
        await Actor.LoadAsync().Soon();

        _store.GoBackTo(Key, earlier);
        _coordinator.HasUnnoticedLoss = true;
        _coordinator.IsExtending = true;

        Assert.Equal(RenewOutcome.Unavailable, (await Actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
    }

    private ActorTable NewTableOfSameService() =>
        new(LockLimits.Default, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock))
        {
            RecordsHolders = true,
            Service = _table.Service,
        };

    private void Restore()
    {
        _store.Forget(Key);
        Actor.Reclaim();
    }

    /// <summary>Asks for the lock a second later, beside its holders. An exclusive lock is re-entered.</summary>
    private async Task<AcquireReply> TryAsync(LockMode mode)
    {
        _clock.Advance(1);
        return await Actor.AcquireAsync(new()
        {
            Id = RequestId.New(),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 5 : 0,
            ReentrancyScope = mode == LockMode.Exclusive ? _scope : default,
            Wait = TimeSpan.Zero,
        }).Soon();
    }

    private sealed class FakeCoordinator : IRestoreCoordinator
    {
        public int SettledLosses => 0;

        public bool IsExtending { get; set; }

        public bool EndsExtensionsAllTheTime { get; set; }

        public bool HasRecentLoss { get; set; }

        public bool HasLossBesideStandby { get; set; }

        public bool HasUnnoticedLoss { get; set; }

        public int EndedExtensions => EndsExtensionsAllTheTime ? ++field : field;

        public bool PredatesRecentLoss(FencingToken token) => HasRecentLoss;

        public bool PredatesLossBesideStandby(FencingToken token) => HasLossBesideStandby;

        public void OnStandbyWriting() => throw new NotSupportedException();

        public void OnWriting(TimeSpan ttl)
        {
        }

        public void OnHandedOver(LockActor former, LeftKey left) => throw new NotSupportedException();

        public void OnRestorerLost() => Assert.Fail("An invariant was violated.");

        public ValueTask<bool> MayBeRestoredAsync(LockKey key, int settledLosses) => new(HasUnnoticedLoss);

        public bool IsRestoringSince(int settledLosses) => IsExtending;
    }
}
