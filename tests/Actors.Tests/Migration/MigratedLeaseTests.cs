using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>Leases that have migrated, and whose holders make no call for a long time.</summary>
public sealed class MigratedLeaseTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly GatedLeaseStore _store;
    private readonly ActorTable _before;
    private readonly ActorTable _after;

    public MigratedLeaseTests()
    {
        _store = new(_clock) { IsDurable = true };
        (_before, _after) = (NewTable(), NewTable());
    }

    public static TheoryData<LockMode> Modes => [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore];

    public void Dispose()
    {
        _before.Dispose();
        _after.Dispose();
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Snapshot_AfterAMigration_ShowsTheHolder(LockMode mode)
    {
        var (grant, left) = await HoldAndLeaveAsync(mode);

        var next = TakeOver(left);

        Assert.Equal(grant.Token, Assert.Single(next.Snapshot(withWaiters: false).Holders).Token);
    }

    [Fact]
    public async Task Loads_OfManyMigratedLeases_AreMadeAFewAtATime()
    {
        const int Keys = 3 * MigratedLeaseLoader.Concurrency;
        var (_, left) = await HoldAndLeaveAsync(LockMode.Exclusive);
        var (gate, earlier) = (_store.LoadGate = new(), _store.Loads);

        var actors = Enumerable.Range(0, Keys).Select(number => TakeOver(left, $"key {number}")).ToArray();

        Assert.Equal(MigratedLeaseLoader.Concurrency, _store.Loads - earlier);
        gate.SetResult(_store.Contents.Load(_clock.Now));
        await Poll.UntilAsync(() => actors.All(static actor => actor.IsInUse()), "all loads", TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Load_ThatFails_IsRepeated()
    {
        var (_, left) = await HoldAndLeaveAsync(LockMode.Exclusive);
        _store.Throws = new IOException();
        var next = TakeOver(left);
        await Poll.UntilAsync(
            () => _clock.IsTimerDueWithin(TimeSpan.FromSeconds(1)), "the pause", TimeSpan.FromMinutes(1));
        _store.Throws = null;

        _clock.Advance(1);

        await Poll.UntilAsync(next.IsInUse, "the second load", TimeSpan.FromMinutes(1));
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatMigratesAgainBeforeItsLoad_IsPassedOn(LockMode mode)
    {
        var (_, left) = await HoldAndLeaveAsync(mode);
        _store.LoadGate = new();
        var next = TakeOver(left);
        _clock.Advance(2);

        var again = await _after.LeaveAsync(next, default);

        Assert.Equal(left.Lease! with { Left = left.Lease.Left - TimeSpan.FromSeconds(2) }, again?.Lease);
        Assert.Equal(left.Readers.Count, again!.Readers.Count);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatTheStoreLosesAfterItsLoad_IsRestored(LockMode mode)
    {
        var next = TakeOver((await HoldAndLeaveAsync(mode)).Left);
        _store.Contents.LoseData(withFence: true);

        next.Reclaim();

        Assert.False(_store.Contents.LeaseAt(_clock.Now).IsNone);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatTheStoreLosesDuringTheMigration_IsRestored(LockMode mode)
    {
        var (_, left) = await HoldAndLeaveAsync(mode);
        _store.Contents.LoseData(withFence: true);

        TakeOver(left);

        Assert.False(_store.Contents.LeaseAt(_clock.Now).IsNone);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Lease_ThatTheStoreLosesDuringItsLoad_IsRestored(LockMode mode)
    {
        var (_, left) = await HoldAndLeaveAsync(mode);
        var (gate, found) = (_store.LoadGate = new(), _store.Contents.Load(_clock.Now));
        var next = TakeOver(left);
        _store.Contents.LoseData(withFence: true);
        _store.LoadGate = null;

        next.Reclaim();
        Assert.True(next.MayHaveLostLease);
        gate.SetResult(found);

        await Poll.UntilAsync(() => !next.MayHaveLostLease, "the restore", TimeSpan.FromMinutes(1));
        Assert.False(_store.Contents.LeaseAt(_clock.Now).IsNone);
    }

    /// <summary>Orleans may have activated the grain elsewhere, where the holder has renewed since.</summary>
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Expiry_OnASiloThatIsLeaving_IsNotReportedAsALoss(bool isLeaving, int reported)
    {
        var actor = _before.Get(Some.Key);
        await actor.AcquireAsync(Some.LockRequest(1));
        _before.IsLeaving = isLeaving;

        _clock.Advance(31);

        Assert.Equal(
            reported,
            _before.Monitor.Activity(Some.Key, actor).Events.Count(static each => each.Kind == LockEventKind.Expired));
    }

    private async Task<(LockGrant Grant, LeftKey Left)> HoldAndLeaveAsync(LockMode mode)
    {
        var actor = _before.Get(Some.Key);
        var request = Some.LockRequest(1) with { Mode = mode, Limit = mode == LockMode.Semaphore ? 3 : 0 };
        var held = await actor.AcquireAsync(request);
        return (held.Grant!, (await _before.LeaveAsync(actor, default))!);
    }

    private LockActor TakeOver(LeftKey left, string? key = null)
    {
        var actor = _after.Get(key ?? Some.Key.Value);
        actor.TakeOver(left);
        return actor;
    }

    private ActorTable NewTable() =>
        new(LockLimits.Default, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock)) { Service = 7 };
}
