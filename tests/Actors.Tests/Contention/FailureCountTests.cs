using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>A contention report counts each request that ends without the lock once, and says why.</summary>
public sealed class FailureCountTests
{
    private const string Key = "stock/lamp";

    private readonly SimClock _clock = new();

    [Fact]
    public async Task Timeouts_OfShortHolds_AreSaturationWithItsRates()
    {
        using var service = new LocalLockService(time: _clock);
        await SaturatedLock.RunAsync(service, _clock);

        var family = await FamilyAsync(service);

        var problem = Assert.Single(family.Problems);
        Assert.Equal(
            ("saturated", 75, 100, 25),
            (problem.Kind, problem.Failed, problem.RequestsPerMinute, problem.GrantsPerMinute));
        Assert.Equal((25, 75, 100), (family.Wait.Count, family.FailedWait.Count, family.AllWaits!.Count));
        Assert.InRange(family.AllWaits.P99.TotalSeconds, 0.2, 0.225);
    }

    [Theory]
    [InlineData(Key, 1, "timeouts")]
    [InlineData(Key, 3, null)]
    [InlineData("leader/main", 1, null)]
    public async Task Timeout_IsAProblemUnlessALongHoldExplainsIt(string key, int seconds, string? kind)
    {
        using var service = new LocalLockService(new() { LongHeld = ["leader/"] }, _clock);
        await service.AcquireAsync(key, Some.LockRequest(1));
        var waiter = service.AcquireAsync(key, Some.LockRequest(2, wait: seconds)).AsTask();
        _clock.Advance(seconds);
        await waiter.Soon();

        var family = await FamilyAsync(service);

        Assert.Equal((1, kind), (family.Timeouts, family.Problems.SingleOrDefault()?.Kind));
    }

    [Fact]
    public async Task Timeouts_BesideALongHoldOfAnotherKey_AreStillAProblem()
    {
        using var service = new LocalLockService(time: _clock);
        await service.AcquireAsync("api/export", Some.LockRequest(500, ttl: 60));
        var blocked = service.AcquireAsync("api/export", Some.LockRequest(501, wait: 5)).AsTask();

        await SaturatedLock.RunAsync(service, _clock);

        await blocked.Soon();
        var family = await FamilyAsync(service);
        Assert.Equal((76, 1), (family.Timeouts, family.Incidents[0].Failed));
        Assert.Equal(("saturated", 75), (family.Problems[0].Kind, family.Problems[0].Failed));
    }

    [Fact]
    public async Task Refusals_AreCountedButNoProblem()
    {
        using var service = new LocalLockService(time: _clock);
        for (var number = 0; number <= 37; number++)
        {
            await service.AcquireAsync(Key, Some.LockRequest(number + 1));
        }

        var family = await FamilyAsync(service);

        Assert.Equal(new RequestFailures { Refused = 37 }, family.Failures);
        Assert.Empty(family.Problems);
    }

    [Fact]
    public async Task Rejections_AreCountedUnlessAClientAdaptsItsDefaultTtl()
    {
        var limits = new LockLimits { MaxTtl = TimeSpan.FromSeconds(20) };
        using var service = new LocalLockService(new() { Limits = limits }, _clock);
        var permit = Some.LockRequest(1, ttl: 10) with { Mode = LockMode.Semaphore, Limit = 3, Permits = 1 };
        await service.AcquireAsync(Key, permit);

        await service.AcquireAsync(Key, permit with { Id = Some.Request(2), Limit = 4 });
        await service.AcquireAsync(Key, Some.LockRequest(3, ttl: 25));
        await service.AcquireAsync(Key, Some.LockRequest(4, ttl: 30));

        var family = await FamilyAsync(service);
        Assert.Equal(new RequestFailures { Rejected = 2 }, family.Failures);
        Assert.Equal(("rejected", 2), (family.Problems[0].Kind, family.Problems[0].Failed));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public async Task Request_WhileTheStoreFails_IsCountedOnceForTheStore(int wait)
    {
        using var service = new LocalLockService(new() { Store = new FailingStore() }, _clock);
        var request = service.AcquireAsync(Key, Some.LockRequest(1, wait)).AsTask();

        _clock.Advance(wait);

        Assert.Equal(LockOutcome.Unavailable, (await request.Soon()).Outcome);
        var family = await FamilyAsync(service);
        Assert.Equal((0, new RequestFailures { StoreUnavailable = 1 }), (family.Timeouts, family.Failures));
        Assert.Equal("store", Assert.Single(family.Problems).Kind);
    }

    private static async Task<FamilyContention> FamilyAsync(LocalLockService service) =>
        Assert.Single((await service.ContentionAsync()).Families);

    private sealed class FailingStore : ILeaseStore
    {
        private static ValueTask<StoreReply> Failure => new(StoreReply.Unanswered("Redis is paused"));

        public bool IsDurable => true;

        public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => Failure;

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => Failure;

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => Failure;

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => Failure;

        public ValueTask<StoredState> LoadAsync(LockKey key) => new(StoredState.Unanswered("Redis is paused"));

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
    }
}
