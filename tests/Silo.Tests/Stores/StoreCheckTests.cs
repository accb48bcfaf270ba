using System.Net;
using LockActors.Client.Http;
using LockActors.Client.Orleans;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Silo.Tests;

/// <summary>The findings of the store check, as the clients of a server see them.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreCheckTests
{
    private static readonly RedisServerOptions Cache =
        new() { ExtraArguments = ["--maxmemory", "1gb", "--maxmemory-policy", "volatile-lru"] };

    [RedisFact]
    public async Task Eviction_DegradesTheServerAndItsClients_AndLeavesThemReady()
    {
        await using var redis = await RedisServer.StartAsync(Cache);
        await using var silo = await RunningSilo.StartAsync(
            new SiloSettings(), new StoreSettings { Kind = LeaseStoreKind.Redis, Masters = [redis.EndPoint] });
        await UntilSaysAsync(silo, "/v1/cluster", "volatile-lru");

        await redis.AskAsync("SET cached value EX 600");
        await redis.AskAsync("CONFIG SET maxmemory 1");
        await redis.AskAsync("CONFIG SET maxmemory 1gb");

        await UntilSaysAsync(silo, "/health/ready", """{"status":"ready","degraded":["eviction"]}""");
        await UntilSaysAsync(silo, "/v1/status", "evicted_keys rose");
        using var overOrleans = new OrleansLockService(silo.Services.GetRequiredService<IGrainFactory>());
        using var overHttp = new HttpLockService(silo.Address);
        await UntilDegradedAsync(overOrleans);
        await UntilDegradedAsync(overHttp);
    }

    [RedisFact]
    public async Task RequireNoEviction_OnACache_KeepsTheServerFromBeingReady()
    {
        await using var redis = await RedisServer.StartAsync(Cache);

        await using var silo = await RunningSilo.StartUnreadyAsync(
            new SiloSettings(),
            new StoreSettings { Kind = LeaseStoreKind.Redis, Masters = [redis.EndPoint], RequireNoEviction = true });

        await silo.IsNotReadyForItsStoreAsync("volatile-lru and RequireNoEviction");
    }

    private static Task UntilSaysAsync(RunningSilo silo, string path, string text) => Poll.UntilAsync(
        async () => await silo.AskAsync(path) is (HttpStatusCode.OK, var body)
            && body.Contains(text, StringComparison.Ordinal),
        $"{text} at {path}",
        ChildProcess.Patience);

    private static async Task UntilDegradedAsync(ILockService service)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(service);
        services.AddHealthChecks().AddLockClientCheck();
        await using var provider = services.BuildServiceProvider();
        var checks = provider.GetRequiredService<HealthCheckService>();
        await Poll.UntilAsync(
            async () => (await checks.CheckHealthAsync()).Status == HealthStatus.Degraded,
            $"a degraded {service.GetType().Name}",
            ChildProcess.Patience);
    }
}
