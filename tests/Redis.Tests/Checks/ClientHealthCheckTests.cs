using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Tests;

/// <summary>What <c>AddLockClientCheck</c> says of a Redis that answers reads.</summary>
public sealed class ClientHealthCheckTests
{
    [RedisTheory]
    [InlineData(1, "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0", "is full")]
    [InlineData(3, "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0", "is full")]
    [InlineData(1, "CONFIG SET min-replicas-to-write 1", "CONFIG SET min-replicas-to-write 0", "NOREPLICAS")]
    [InlineData(1, "ACL SETUSER default -@write", "ACL SETUSER default +@write", "+set +del +pexpire")]
    public async Task Check_WhileRedisRefusesWrites_IsDegradedWithTheCause(
        int masters, string fault, string remedy, string cause)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        await using var application = Application(rig.Service());
        await UntilAsync(application, HealthStatus.Healthy);

        await rig.Server.AskAsync(fault);

        await UntilAsync(application, HealthStatus.Degraded, cause);
        await rig.Server.AskAsync(remedy);
        await UntilAsync(application, HealthStatus.Healthy);
    }

    [RedisFact]
    public async Task Check_WithFewerReplicasThanAreAwaited_IsDegraded()
    {
        await using var rig = await RedisRig.StartAsync();
        await using var application = Application(rig.Service(static options => options with { Replicas = 1 }));

        await UntilAsync(application, HealthStatus.Degraded, "0 of 1 replicas");
    }

    [RedisFact]
    public async Task Check_OfACache_NamesThePolicyAndIsDegradedOnceKeysAreEvicted()
    {
        await using var rig = await RedisRig.StartAsync(options: Cache.Options);
        using var log = new LogLines(LogLevel.Warning);
        await using var application = Application(rig.Service(rig.Store(log: log)));
        await UntilAsync(application, HealthStatus.Healthy, "volatile-lru");
        Assert.Contains("noeviction", Assert.Single(log.All), StringComparison.Ordinal);

        await Cache.OverflowAsync(await rig.PlainAsync());

        await UntilAsync(application, HealthStatus.Degraded, "evicted_keys rose");
        Assert.Single(log.All, static line => line.Contains("evicted_keys rose", StringComparison.Ordinal));
    }

    private static ServiceProvider Application(ILockService service)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(service);
        services.AddHealthChecks().AddLockClientCheck(timeout: LockRequests.Patience);
        return services.BuildServiceProvider();
    }

    private static Task UntilAsync(IServiceProvider application, HealthStatus status, string text = "")
    {
        var checks = application.GetRequiredService<HealthCheckService>();
        HealthReportEntry entry = default;
        return Poll.UntilAsync(
            async () =>
            {
                entry = (await checks.CheckHealthAsync()).Entries["lock-client"];
                return entry.Status == status && $"{entry.Description}".Contains(text, StringComparison.Ordinal);
            },
            () => $"{status} with '{text}', not {entry.Status} with '{entry.Description}'",
            LockRequests.Patience);
    }
}
