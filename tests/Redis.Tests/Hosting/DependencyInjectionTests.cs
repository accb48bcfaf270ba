using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Redis.Tests;

/// <summary>Which lease store the lock services of an application resolve, and what remains in it after
/// disposal.</summary>
public sealed class DependencyInjectionTests
{
    private const int Applications = 40;
    private static readonly LockKey Key = "container";
    private static readonly LockRequest Long = new() { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(1) };

    [RedisTheory]
    [InlineData(null)]
    [InlineData("reports")]
    public async Task UseLocal_KeepsLeasesInTheStoreOfTheApplication(string? name)
    {
        await using var rig = await RedisRig.StartAsync();
        var services = new ServiceCollection();
        services.AddRedisLeaseStore(Options(rig));
        (name is null ? services.AddLockClient() : services.AddLockClient(name)).UseLocal();
        await using var provider = services.BuildServiceProvider();

        await using var handle = await ClientOf(provider, name).AcquireAsync(Key);

        Assert.True(await (await rig.PlainAsync()).KeyExistsAsync($"lock:{Key}"));
    }

    [RedisFact]
    public async Task AddLocalLockService_KeepsLeasesInTheStoreOfTheApplication()
    {
        await using var rig = await RedisRig.StartAsync();
        await using var provider = new ServiceCollection()
            .AddRedisLeaseStore(Options(rig)).AddLocalLockService().BuildServiceProvider();

        await provider.GetRequiredService<ILockService>().TakeAsync(Key);

        Assert.True(await (await rig.PlainAsync()).KeyExistsAsync($"lock:{Key}"));
    }

    [RedisFact]
    public async Task UseLocal_OfANamedClient_TakesTheStoreOfThatName()
    {
        await using var rig = await RedisRig.StartAsync(masters: 2);
        var services = new ServiceCollection();
        services.AddRedisLeaseStore(Options(rig) with { Masters = [rig.Servers[0].EndPoint] });
        services.AddRedisLeaseStore("reports", Options(rig) with { Masters = [rig.Servers[1].EndPoint] });
        services.AddLockClient("reports").UseLocal();
        await using var provider = services.BuildServiceProvider();

        await using var handle = await ClientOf(provider, "reports").AcquireAsync(Key);

        Assert.False(await (await rig.PlainAsync(0)).KeyExistsAsync($"lock:{Key}"));
        Assert.True(await (await rig.PlainAsync(1)).KeyExistsAsync($"lock:{Key}"));
    }

    [Fact]
    public async Task TwoStores_AreRefusedByName()
    {
        var services = new ServiceCollection()
            .AddRedisLeaseStore(new() { Masters = ["127.0.0.1:1"] })
            .AddRedisLeaseStore(new RedisLeaseOptions { Masters = ["127.0.0.1:2", "127.0.0.1:3", "127.0.0.1:4"] });
        services.AddLockClient().UseLocal();
        await using var provider = services.BuildServiceProvider();

        var error = Assert.Throws<InvalidOperationException>(() => provider.GetRequiredService<ILockService>());

        Assert.Contains("UseLocal() has 2 lease stores", error.Message, StringComparison.Ordinal);
        Assert.Contains(
            "Redis 127.0.0.1:1 and Redlock 127.0.0.1:2, 127.0.0.1:3, 127.0.0.1:4", error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task StoreOfTheOptions_BesideAnotherOfTheApplication_IsTaken()
    {
        var store = new SharedLeaseStore(TimeProvider.System);
        var services = new ServiceCollection()
            .AddRedisLeaseStore(new RedisLeaseOptions { Masters = ["127.0.0.1:1"] })
            .AddLocalLockService(_ => new LocalLockOptions { Store = store });
        await using var provider = services.BuildServiceProvider();

        var grant = await provider.GetRequiredService<ILockService>().TakeAsync(Key, Long.Ttl);

        Assert.Equal(grant.LeaseId, (await store.LoadAsync(Key)).Lease!.Lease);
    }

    /// <summary>A job that took a moment, in a process that ends with it.</summary>
    [RedisFact]
    public async Task Dispose_AfterAReleaseWithinMinHold_LeavesTheLeaseForIt()
    {
        await using var rig = await RedisRig.StartAsync();
        var services = new ServiceCollection();
        services.AddLockClient().UseRedis(configure: options => options.Masters = [rig.Server.EndPoint]);
        await using (var provider = services.BuildServiceProvider())
        {
            var options = new AcquireOptions { MinHold = TimeSpan.FromMinutes(5) };
            await (await ClientOf(provider, null).AcquireAsync(Key, options)).DisposeAsync();
        }

        var left = await (await rig.PlainAsync()).KeyTimeToLiveAsync($"lock:{Key}");
        Assert.InRange(left ?? TimeSpan.Zero, TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(6));
    }

    /// <summary>The release is answered before the store has removed the lease.</summary>
    [RedisTheory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Dispose_RightAfterARelease_LeavesNoLeaseBehind(int masters, bool asynchronously)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        for (var i = 0; i < Applications; i++)
        {
            var provider = new ServiceCollection()
                .AddSingleton<TimeProvider>(LivedTimeProvider.Instance)
                .AddRedisLeaseStore(Options(rig)).AddLocalLockService().BuildServiceProvider();
            var service = provider.GetRequiredService<ILockService>();
            LockKey key = $"container/{i}";
            await service.ReleaseAsync(await service.TakeAsync(key, Long.Ttl));
            await service.ReleaseAsync(await service.TakeAsync(key, Long.Ttl));
            if (asynchronously)
            {
                await provider.DisposeAsync();
            }
            else
            {
                provider.Dispose();
            }
        }

        for (var master = 0; master < masters; master++)
        {
            if (!asynchronously)
            {
                // What is under way is not cut off, but not waited for either.
                await Poll.UntilAsync(
                    async () => await LeasesAsync(rig, master) == "", "no lease", LockRequests.Patience);
            }

            Assert.Equal("", await LeasesAsync(rig, master));
        }
    }

    [RedisFact]
    public async Task Dispose_WhileAnAcquireIsUnderWay_LeavesNoLeaseBehind()
    {
        await using var rig = await RedisRig.StartAsync();
        for (var i = 0; i < Applications; i++)
        {
            var provider = new ServiceCollection()
                .AddSingleton<TimeProvider>(LivedTimeProvider.Instance)
                .AddRedisLeaseStore(Options(rig)).AddLocalLockService().BuildServiceProvider();
            var service = provider.GetRequiredService<ILockService>();
            await service.ReleaseAsync(await service.TakeAsync("container/warm", Long.Ttl));
            var acquiring = service.AcquireAsync($"container/{i}", Long).AsTask();

            await provider.DisposeAsync();

            // A grant that came first is the caller's; it stays, as every lease that is held.
            Assert.True(
                (await acquiring.Soon()).IsGranted
                == ((await LeasesAsync(rig)).Contains($"container/{i}\n", StringComparison.Ordinal)));
        }
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Dispose_WhileRedisIsSilent_EndsAndSaysWhatStays()
    {
        await using var rig = await RedisRig.StartAsync();
        var audit = new TaskCompletionSource<string>();
        var log = new CallbackLog<DependencyInjectionTests>((_, line) => audit.TrySetResult(line));
        var provider = new ServiceCollection()
            .AddRedisLeaseStore(Options(rig) with { CommandTimeout = TimeSpan.FromSeconds(2) })
            .AddLocalLockService(_ => new LocalLockOptions { Audit = log })
            .BuildServiceProvider();
        var service = provider.GetRequiredService<ILockService>();
        var grant = await service.TakeAsync(Key, Long.Ttl);
        await rig.Server.FreezeAsync();
        await service.ReleaseAsync(grant);

        await provider.DisposeAsync().AsTask().Soon();

        Assert.StartsWith(
            "The lease store did not confirm in time that it removed the released lease of lock container",
            await audit.Task.Soon(),
            StringComparison.Ordinal);
        await rig.Server.ThawAsync();
    }

    private static ILockClient ClientOf(ServiceProvider provider, string? name) => name is null
        ? provider.GetRequiredService<ILockClient>()
        : provider.GetRequiredKeyedService<ILockClient>(name);

    private static RedisLeaseOptions Options(RedisRig rig) => new()
    {
        Masters = [.. rig.Servers.Select(server => $"{server.EndPoint},{PatientRedis.Words}")],
        CommandTimeout = TimeSpan.FromSeconds(5),
        NodeTimeout = TimeSpan.FromSeconds(5),
        YoungMasters = YoungMasters.Allow,
    };

    /// <summary>The names of the locks that Redis holds, one a line.</summary>
    private static async Task<string> LeasesAsync(RedisRig rig, int master = 0)
    {
        var plain = await rig.PlainAsync(master);
        var keys = await plain.Multiplexer.GetServers()[0].KeysAsync(pattern: "lock:*").ToListAsync();
        return string.Concat(keys.Select(static key => $"{key}\n"));
    }
}
