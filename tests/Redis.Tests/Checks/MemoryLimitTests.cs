using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Held locks in a Redis that reaches its memory limit, and then evicts keys or refuses writes.</summary>
public sealed class MemoryLimitTests
{
    private static readonly LockKey Key = "k";

    /// <summary>The second holder's keys are evicted too, so Redis has no trace of it.</summary>
    [RedisTheory]
    [InlineData("volatile-lru", LockMode.Exclusive, 1)]
    [InlineData("volatile-lru", LockMode.Shared, 1)]
    [InlineData("volatile-lru", LockMode.Semaphore, 1)]
    [InlineData("allkeys-lru", LockMode.Exclusive, 1)]
    [InlineData("volatile-lru", LockMode.Exclusive, 3)]
    public async Task Renewal_OfALeaseThatWasEvictedAndGrantedAgain_ReportsTheLoss(
        string policy, LockMode mode, int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var first = rig.Service();
        var grant = await TakeAsync(first, mode);
        await rig.UntilAllVotedAsync(first, grant);
        await GrantToAnotherBetweenEvictionsAsync(rig, policy);

        var renewal = await first.RenewAsync(Key, grant.LeaseId, LockRequests.Ttl);

        Assert.Equal(RenewOutcome.Lost, renewal.Outcome);
    }

    [RedisFact]
    public async Task Release_OfALeaseThatWasEvictedAndGrantedAgain_ReportsTheLoss()
    {
        await using var rig = await RedisRig.StartAsync();
        await using var client = new LockClient(rig.Service());
        var handle = await client.AcquireAsync(Key, new() { Ttl = LockRequests.Ttl });
        await GrantToAnotherBetweenEvictionsAsync(rig, "volatile-lru");

        Assert.False(await handle.ReleaseAsync());
    }

    /// <summary>A policy that evicts the restart marker makes an eviction look like a restart.</summary>
    [RedisTheory]
    [InlineData("allkeys-lru", RenewOutcome.Lost)]
    [InlineData("volatile-lru", RenewOutcome.Renewed)]
    public async Task Lease_InAGracePeriod_IsRestoredUnlessTheMarkerMayHaveBeenEvicted(
        string policy, RenewOutcome expected)
    {
        await using var rig = await RedisRig.StartAsync();
        await rig.Server.AskAsync("SET cached value EX 600");
        await EvictAllAsync(rig, policy);
        await rig.Server.ServeAtOnceAsync();
        var service = rig.Service(rig.Store(
            static options => options with { YoungMasters = YoungMasters.Exclude }, time: new SimClock()));
        var grant = await service.TakeAsync(Key);

        await rig.Server.AskAsync("FLUSHALL");

        Assert.Equal(expected, (await service.RenewAsync(Key, grant.LeaseId, LockRequests.Ttl)).Outcome);
    }

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task SharedLeases_InAFullRedis_AreRenewedAndReleased(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var (first, second) = (rig.Service(), rig.Service());
        (LocalLockService, LockGrant)[] holders =
            [(first, await TakeAsync(first, mode)), (second, await TakeAsync(second, mode))];

        await rig.Server.AskAsync("CONFIG SET maxmemory 1");

        foreach (var (service, grant) in holders)
        {
            var renewal = await service.RenewAsync(Key, grant.LeaseId, LockLimits.Default.MaxTtl);
            Assert.Equal(RenewOutcome.Renewed, renewal.Outcome);
            Assert.Equal(ReleaseOutcome.Released, (await service.ReleaseAsync(Key, grant.LeaseId)).Outcome);
        }

        Assert.Equal("0", await rig.Server.AskAsync($"EXISTS lock:{Key}"));
        Assert.Equal(LockOutcome.Unavailable, (await first.TryAsync(Key)).Outcome);
    }

    private static async Task<LockGrant> TakeAsync(LocalLockService service, LockMode mode)
    {
        var request = LockRequests.New(wait: LockRequests.Patience) with
        {
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 5 : 0,
        };
        return (await service.AcquireAsync(Key, request).Soon()).Grant!;
    }

    private static async Task GrantToAnotherBetweenEvictionsAsync(RedisRig rig, string policy)
    {
        await EvictAllAsync(rig, policy);
        await rig.Service().TakeAsync(Key);
        await EvictAllAsync(rig, policy);
    }

    private static async Task EvictAllAsync(RedisRig rig, string policy)
    {
        foreach (var server in rig.Servers)
        {
            // With this tenacity, Redis evicts all that it can before it runs the next command.
            await server.AskAsync("CONFIG SET maxmemory-eviction-tenacity 100");
            await server.AskAsync($"CONFIG SET maxmemory-policy {policy}");
            await server.AskAsync("CONFIG SET maxmemory 1");
            await server.AskAsync("CONFIG SET maxmemory 1gb");
        }
    }
}
