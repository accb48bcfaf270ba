using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains.Tests;

/// <summary>An application's silo with leases in memory, whose membership table in Redis is emptied.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LostMembershipTests
{
    private const string Table = "default/members/default";

    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);

    [RedisFact]
    public async Task Silo_WhoseTableIsLost_ReportsItAndServesLocksUntilAnotherSiloAppears()
    {
        await using var redis = await RedisServer.StartAsync();
        using var log = new LogLines(LogLevel.Error);
        using var first = SiloHost.Build(log, static silo => silo.AddLockGrains(), redis);
        await first.StartAsync();
        var grains = first.Services.GetRequiredService<IGrainFactory>();
        var grain = grains.GetGrain<ILockGrain>("read");

        await redis.AskAsync($"RENAME {Table} backup");
        await UntilAsync(first, HealthStatus.Degraded);
        var lease = (await grain.AcquireAsync(Reader())).Grant!.LeaseId;

        using var second = SiloHost.Build(log, static silo => silo.AddLockGrains(), redis);
        await second.StartAsync();
        await UntilAsync(first, HealthStatus.Unhealthy);

        Assert.Equal(LockOutcome.Unavailable, (await grain.AcquireAsync(Reader())).Outcome);
        Assert.Equal(RenewOutcome.Lost, (await grain.RenewAsync(lease, Ttl)).Outcome);
        Assert.Equal(RenewOutcome.Lost, (await grain.ConfirmAsync(lease)).Outcome);
        var batch = await grains.GetGrain<ILockRenewalGrain>(0)
            .RenewManyAsync([new() { Key = "read", LeaseId = lease, Ttl = Ttl }]);
        Assert.Equal(RenewOutcome.Lost, Assert.Single(batch).Outcome);
        Assert.Contains("another silo", first.Services.GetRequiredService<ILocalSilo>().WhyNotServing);
        Assert.Collection(
            log.All,
            static line => Assert.Contains("Restart", line),
            static line => Assert.Contains("no longer grants", line));
        await UntilAsync(second, HealthStatus.Healthy);

        await second.StopAsync();
        await redis.AskAsync($"RENAME backup {Table}");
        await UntilAsync(first, HealthStatus.Healthy);
        await first.StopAsync();
    }

    private static AcquireCall Reader() => new() { Mode = LockMode.Shared, Ttl = Ttl };

    private static Task UntilAsync(IHost host, HealthStatus status) => Poll.UntilAsync(
        async () => (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status == status,
        $"a silo that is {status}",
        TimeSpan.FromMinutes(1));
}
