using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>A key migrates while batched renewals, which bypass its grain, are unanswered.</summary>
public sealed class MigrationRenewalTests : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(30);
    private readonly SimClock _clock = new();
    private readonly GatedLeaseStore _store;
    private readonly LocalLockService _service;
    private readonly LockActor _actor;

    public MigrationRenewalTests()
    {
        _store = new GatedLeaseStore(_clock) { IsGated = true };
        _service = new LocalLockService(new LocalLockOptions { Store = _store }, _clock);
        _actor = _service.Table.Get(Some.Key);
    }

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Leave_WithOpenRenewals_AnswersThemAndKeepsTheQueue()
    {
        var lease = await TakeAndQueueAsync(ttl: 30);
        var first = _actor.RenewAsync(lease, Ttl);
        var extend = await _store.NextAsync();
        var second = _actor.RenewAsync(lease, Ttl);

        var leaves = _actor.LeaveAsync(default);
        Assert.False(leaves.IsCompleted);
        await extend.GoAsync();
        await (await _store.NextAsync()).GoAsync();

        var left = await leaves.Soon();
        Assert.Equal(lease, left!.Lease!.Lease);
        Assert.Single(left.Waiting);
        Assert.Equal(RenewOutcome.Renewed, (await first.Soon()).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await second.Soon()).Outcome);
        Assert.Equal(RenewOutcome.Unavailable, (await _actor.RenewAsync(lease, Ttl).Soon()).Outcome);
    }

    [Fact]
    public async Task Leave_WithARenewalThatIsRefused_GrantsNothingAnyMore()
    {
        var lease = await TakeAndQueueAsync(ttl: 3);
        _clock.Advance(2.9);
        var renewal = _actor.RenewAsync(lease, Ttl);
        var extend = await _store.NextAsync();
        var leaves = _actor.LeaveAsync(default);
        _clock.Advance(0.5);

        await extend.GoAsync();

        Assert.Single((await leaves.Soon())!.Waiting);
        Assert.Equal(RenewOutcome.Lost, (await renewal.Soon()).Outcome);
        Assert.False(_store.HasNext);
    }

    private async Task<LeaseId> TakeAndQueueAsync(double ttl)
    {
        var taken = _actor.AcquireAsync(Some.LockRequest(1, ttl: ttl)).AsTask();
        await (await _store.NextAsync()).GoAsync();
        var waits = Some.LockRequest(2, wait: 60, hold: 0);
        Assert.Equal(LockOutcome.Queued, (await _actor.AcquireAsync(waits).Soon()).Outcome);
        return (await taken.Soon()).Grant!.LeaseId;
    }
}
