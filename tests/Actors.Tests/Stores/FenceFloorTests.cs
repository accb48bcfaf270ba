using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The fencing counter of one key, which another program may have set, affects no other key.</summary>
public sealed class FenceFloorTests : IDisposable
{
    private static readonly TimeSpan LongIdle = TimeSpan.FromSeconds(130);
    private readonly SimClock _clock = new();
    private readonly GatedLeaseStore _store;
    private readonly LocalLockService _service;

    public FenceFloorTests()
    {
        _store = new GatedLeaseStore(_clock) { IsDurable = true };
        _service = new LocalLockService(new LocalLockOptions { Store = _store }, _clock);
    }

    public void Dispose() => _service.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public async Task Acquire_AfterAKeyWhoseFencingCounterIsAheadOfTheClock_TakesItsTokenFromTheClock(long belowHighest)
    {
        SetFence(FencingToken.Highest - belowHighest);
        var ahead = await PairAsync("ahead", 1);
        _clock.Advance(LongIdle.TotalSeconds);
        Assert.Equal(0, _service.ActorCount);
        _store.Contents.LoseData(withFence: true);

        var next = await PairAsync("next", 2);

        Assert.Equal(FencingToken.Highest - belowHighest + 1, ahead);
        Assert.Equal(_clock.UnixMicroseconds(), next);
    }

    [Fact]
    public async Task Acquire_AfterTheClockStepsBackAndTheStoreLosesData_GoesAboveTheLastToken()
    {
        var first = await PairAsync("k", 1);
        _clock.Advance(LongIdle.TotalSeconds);
        _store.Contents.LoseData(withFence: true);
        _clock.StepWall(TimeSpan.FromHours(-1));

        Assert.InRange(await PairAsync("k", 2), first + 1, long.MaxValue);
    }

    private void SetFence(long fence)
    {
        var effect = new StoreEffect
        {
            Verb = StoreVerb.Place,
            Lease = Some.Lease(9),
            Request = Some.Request(9),
            Token = new FencingToken(fence),
            TokenBlock = 1,
            Ttl = TimeSpan.FromSeconds(1),
        };
        Assert.Equal(StoreOutcome.Done, _store.Contents.Apply(effect, _clock.Monotonic()).Outcome);
        _store.Contents.LoseData();
    }

    private async Task<long> PairAsync(string key, int request)
    {
        var grant = (await _service.AcquireAsync(key, Some.LockRequest(request))).Grant!;
        await _service.ReleaseAsync(key, grant.LeaseId);
        return grant.Token.Value;
    }
}
