using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The store loses a lease of which only a silent silo may know, while a standby serves its key.</summary>
public sealed class StandbyWriteGuardTests : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    private readonly SimClock _clock = new();
    private readonly Standby _activation = new();
    private readonly SharedLeaseStore _store;
    private readonly ActorTable _grains;
    private readonly ActorTable _standbys;
    private readonly LockActor _standby;

    public StandbyWriteGuardTests()
    {
        _store = new(_clock);
        (_grains, _standbys) = (NewTable(), NewTable());
        _standby = _standbys.Get(Some.Key);
        _standby.AttachIfUnattached(_activation);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Waiter_ThatIsQueuedDuringTheLoss_IsNotGranted(bool isLossStillReported)
    {
        await _grains.Get(Some.Key).AcquireAsync(Request());
        _store.Forget(Some.Key);
        _activation.MayGrant = false;

        var waiter = _standby.AcquireAsync(Request() with { Wait = Ttl / 2 }).AsTask();
        _activation.MayGrant = !isLossStillReported;
        _clock.Advance(Ttl / 2);

        Assert.Equal(LockOutcome.Unavailable, (await waiter.Soon()).Outcome);
        Assert.Null((await _store.LoadAsync(Some.Key)).Lease);
    }

    [Fact]
    public async Task Lease_ThatTheStandbyRestoresBeforeTheLossIsReported_AdmitsNoFurtherReader()
    {
        var lease = (await _standby.AcquireAsync(Request(LockMode.Shared))).Grant!.LeaseId;
        _store.Forget(Some.Key);

        await _standby.RenewAsync(lease, Ttl);
        _clock.Advance(1);

        Assert.Equal(RenewOutcome.Renewed, (await _standby.RenewAsync(lease, Ttl).Soon()).Outcome);
        Assert.Null((await _standby.AcquireAsync(Request(LockMode.Shared)).Soon()).Grant);
    }

    [Fact]
    public async Task Release_AfterTheLossHasBeenMended_FreesTheLock()
    {
        var lease = (await _standby.AcquireAsync(Request())).Grant!.LeaseId;
        _activation.MayGrant = false;
        await _standby.RenewAsync(lease, Ttl);
        _activation.MayGrant = true;

        await _standby.ReleaseAsync(lease);

        Assert.Null((await _store.LoadAsync(Some.Key)).Lease);
    }

    [Theory]
    [InlineData(true, LockOutcome.Granted)]
    [InlineData(false, LockOutcome.Unavailable)]
    public async Task Standby_AfterTheLossHasBeenMended_GrantsOnlyIfItsLeaseHasEnded(bool hasEnded, LockOutcome outcome)
    {
        var lease = (await _standby.AcquireAsync(Request(LockMode.Shared))).Grant!.LeaseId;
        _activation.MayGrant = false;
        _clock.Advance(1);
        await _standby.RenewAsync(lease, Ttl).Soon();
        _activation.MayGrant = true;
        if (hasEnded)
        {
            await _standby.ReleaseAsync(lease).Soon();
        }

        _clock.Advance(1);
        _standby.ForgetMendedLoss();

        Assert.Equal(outcome, (await _standby.AcquireAsync(Request(LockMode.Shared)).Soon()).Outcome);
    }

    [Fact]
    public async Task Standby_ThatHasOnlyLoadedALeaseSinceTheLossWasMended_RenewsIt()
    {
        _activation.MayGrant = false;
        await _standby.AcquireAsync(Request()).Soon();
        _activation.MayGrant = true;
        _clock.Advance(1);
        var lease = (await _grains.Get(Some.Key).AcquireAsync(Request())).Grant!.LeaseId;
        await _standby.ConfirmAsync(lease).Soon();
        _clock.Advance(10);

        _standby.ForgetMendedLoss();

        Assert.Equal(RenewOutcome.Renewed, (await _standby.RenewAsync(lease, Ttl).Soon()).Outcome);
    }

    /// <summary>A second loss may follow one that has been mended.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Removal_OfALeaseThatMayHaveFurtherHolders_PresumesThatNoDataWasLost(bool hasSeenLoss)
    {
        var guard = new StandbyWriteGuard();
        var removal = new StoreEffect { Verb = StoreVerb.Remove, Lease = LeaseId.New() };
        var shared = removal with { Lease = SharedLeaseWrites.Place(hasPermits: false).Lease };
        var presumes = false;
        _activation.MayGrant = !hasSeenLoss;
        await PresumesAsync(removal);
        _activation.MayGrant = true;

        Assert.True(await PresumesAsync(removal with { OldEpoch = 1 }));
        Assert.True(await PresumesAsync(shared));
        Assert.False(await PresumesAsync(removal));
        Assert.False(await PresumesAsync(shared with { WithOthers = true, Token = new(1) }));

        async Task<bool> PresumesAsync(StoreEffect effect)
        {
            await guard.WriteAsync(_activation, effect, isGrant: false, (in sent) =>
            {
                presumes = StandbyRemovals.PresumesNoDataLoss(sent);
                return new(StoreReply.Done);
            });
            return presumes;
        }
    }

    public void Dispose()
    {
        _grains.Dispose();
        _standbys.Dispose();
    }

    private static LockRequest Request(LockMode mode = LockMode.Exclusive) =>
        new() { Id = RequestId.New(), Mode = mode, Ttl = Ttl };

    private ActorTable NewTable() =>
        new(LockLimits.Default, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock)) { RecordsHolders = true };

    private sealed class Standby : IActorActivation
    {
        public bool IsStandby => true;

        public bool MayGrant { get; set; } = true;

        public void Push(in Answer answer)
        {
        }

        public void OnRetired()
        {
        }
    }
}
