using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Two processes share a lock, and one of them ends without a release.</summary>
public sealed class DeadHolderTests : OneRedisTestBase
{
    private static readonly TimeSpan Short = LockLimits.Default.MinTtl;

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Holder_BesideOneThatDied_RenewsAndReleases(LockMode mode)
    {
        var service = Rig.Service();
        var renewed = (await service.AcquireAsync("renewed", LockRequests.In(mode))).Grant!;
        var released = (await service.AcquireAsync("released", LockRequests.In(mode))).Grant!;

        // Its clock is paused, so it removes nothing.
        using var dead = new LocalLockService(new LocalLockOptions { Store = Rig.Store() }, new SimClock());
        Assert.True((await dead.AcquireAsync(renewed.Key, LockRequests.In(mode, Short)).Soon()).IsGranted);
        Assert.True((await dead.AcquireAsync(released.Key, LockRequests.In(mode, Short)).Soon()).IsGranted);
        await Plain.StringSetAsync("as long", "", Short, When.Always);
        await UntilGoneAsync("as long");

        await service.RenewSoonAsync(renewed);
        await service.ReleaseAsync(released);

        Assert.Equal(LockOutcome.Busy, (await Rig.Service().TryAsync(renewed.Key)).Outcome);
        await UntilGoneAsync("lock:released");
    }

    private Task UntilGoneAsync(string key) =>
        Poll.UntilAsync(async () => !await Plain.KeyExistsAsync(key), $"the end of {key}", LockRequests.Ttl / 2);
}
