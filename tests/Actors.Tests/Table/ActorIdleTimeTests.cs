using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class ActorIdleTimeTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;

    public ActorIdleTimeTests() => _service = new LocalLockService(time: _clock);

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Actor_OfAFreeLock_IsDroppedAfterItsIdleTime()
    {
        await PairAsync(1);
        Assert.Equal(1, _service.ActorCount);
        _clock.Advance(130);
        Assert.Equal(0, _service.ActorCount);
    }

    [Fact]
    public async Task Actor_WithALongerIdleAfter_StaysThatLong()
    {
        using var service = new LocalLockService(new() { IdleAfter = TimeSpan.FromMinutes(10) }, _clock);
        var reply = await service.AcquireAsync(Some.Key, Some.LockRequest(1));
        await service.ReleaseAsync(Some.Key, reply.Grant!.LeaseId);

        _clock.Advance(599);
        Assert.Equal(1, service.ActorCount);
        _clock.Advance(700);
        Assert.Equal(0, service.ActorCount);
    }

    [Fact]
    public async Task Actors_OfLongLeasesThatWereReleased_LeaveNothingBehind()
    {
        var limits = LockLimits.Default with { MaxTtl = TimeSpan.FromDays(1) };
        using var service = new LocalLockService(new LocalLockOptions { Limits = limits }, _clock);
        for (var i = 0; i < 5_000; i++)
        {
            var key = LockKey.Parse($"key/{i}");
            var reply = await service.AcquireAsync(key, Some.LockRequest(1, ttl: 86_400));
            await service.ReleaseAsync(key, reply.Grant!.LeaseId);
        }

        _clock.Advance(130);

        Assert.Equal(0, service.ActorCount);
        Assert.Equal(0, service.Table.DeadlineCount);
    }

    [Fact]
    public async Task Actor_UsedJustBeforeTheSweep_StaysForItsIdleTime()
    {
        _clock.Advance(29.9);
        var grant = await PairAsync(1);
        _clock.Advance(0.2);

        Assert.Equal(1, _service.ActorCount);
        Assert.Equal(ReleaseOutcome.Released, (await _service.ReleaseAsync(Some.Key, grant.LeaseId)).Outcome);
    }

    [Fact]
    public async Task Actor_OfAHeldLock_Stays()
    {
        await _service.AcquireAsync(Some.Key, Some.LockRequest(1, ttl: 600));
        _clock.Advance(500);
        Assert.Equal(1, _service.ActorCount);
    }

    [Fact]
    public async Task Actor_ThatRemembersACancel_Stays()
    {
        _clock.Advance(30);
        await _service.CancelAsync(Some.Key, Some.Request(1));
        _clock.Advance(29);
        Assert.Equal(LockOutcome.Ended, (await _service.AcquireAsync(Some.Key, Some.LockRequest(1))).Outcome);
    }

    [Fact]
    public async Task Tokens_AfterTheActorWasDropped_GrowEvenIfTheWallClockSteppedBack()
    {
        var before = (await PairAsync(1)).Token;
        _clock.Advance(130);
        Assert.Equal(0, _service.ActorCount);
        _clock.StepWall(TimeSpan.FromDays(-1));

        Assert.True((await PairAsync(2)).Token > before);
    }

    /// <summary>A call may still be on its way to an actor that went.</summary>
    [Fact]
    public async Task Actor_ThatRetired_HandsItsCallsToTheNextOne()
    {
        var old = _service.Table.Get(Some.Key);
        await PairAsync(1);
        _clock.Advance(130);
        Assert.True(old.IsRetired);
        var between = (await PairAsync(2)).Token;
        _clock.Advance(130);
        _clock.StepWall(TimeSpan.FromDays(-1));

        var grant = (await old.AcquireAsync(Some.LockRequest(3)).Soon()).Grant!;

        Assert.True(grant.Token > between);
        Assert.Equal(LockOutcome.Busy, (await _service.AcquireAsync(Some.Key, Some.LockRequest(4))).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await old.RenewAsync(grant.LeaseId, grant.Ttl).Soon()).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await old.ConfirmAsync(grant.LeaseId).Soon()).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await old.ReleaseAsync(grant.LeaseId).Soon()).Outcome);
        Assert.Equal(LockState.Free, (await _service.GetAsync(Some.Key)).State);
    }

    private async Task<LockGrant> PairAsync(int number)
    {
        var grant = (await _service.AcquireAsync(Some.Key, Some.LockRequest(number)).Soon()).Grant!;
        await _service.ReleaseAsync(Some.Key, grant.LeaseId);
        return grant;
    }
}
