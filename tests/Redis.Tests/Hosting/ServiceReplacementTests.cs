using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Redis.Tests;

/// <summary>An application's tests replace its lease store or its clock.</summary>
public sealed class ServiceReplacementTests
{
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Acquire_OnAFakeClockAndANewRedis_IsGrantedAfterTheGracePeriod()
    {
        await using var redis = await RedisServer.StartAsync(new() { MayHaveForgotten = true });
        var services = new ServiceCollection().AddSingleton<TimeProvider>(new SimClock());
        services.AddLockClient().UseRedis($"{redis.EndPoint},{PatientRedis.Words}");
        await using var provider = services.BuildServiceProvider();

        await using var held = await provider.GetRequiredService<ILockClient>().AcquireAsync("k").Soon();

        Assert.True(held.IsHeld);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task GracePeriod_OnTheRealClock_EndsUnlessTheServerHasChanged(bool changes)
    {
        var real = new SimClock();
        var grace = new GracePeriod("lock:", TimeSpan.FromSeconds(3), new SimClock());
        var report = RestartProbeResult.Forbidden with { Marker = "first", Elapsed = TimeSpan.Zero };
        grace.Update(report, grace.Generation);
        var waiting = grace.WaitOnEitherClockAsync(real);

        real.Advance(2);
        grace.Update(changes ? report with { Marker = "second" } : report, grace.Generation);
        Assert.False(grace.IsOver);
        real.Advance(1);
        await waiting;

        Assert.Equal(!changes, grace.IsOver);
    }

    [Fact]
    public async Task UseLocal_AfterUseRedis_NamesTheReplacement()
    {
        const string Remedy = "ReplaceLeaseStoreWithMemory()";
        using var log = new LogLines(LogLevel.Warning);
        var services = new ServiceCollection().AddSingleton<ILoggerFactory>(log);
        services.AddLockClient().UseRedis("127.0.0.1:1");

        var error = Assert.Throws<InvalidOperationException>(() => services.AddLockClient().UseLocal());
        services.RemoveAll<ILockService>().AddLockClient().UseLocal();
        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<ILockClient>();

        Assert.Contains(Remedy, error.Message, StringComparison.Ordinal);
        Assert.Contains(Remedy, Assert.Single(log.All), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1:1", true)]
    [InlineData("127.0.0.1:1", false)]
    [InlineData(null, false)]
    public async Task ReplaceLeaseStoreWithMemory_InAnyOrder_NeedsNoRedis(string? address, bool isFirst)
    {
        var services = isFirst ? new ServiceCollection().ReplaceLeaseStoreWithMemory() : new ServiceCollection();
        services.AddLockClient().UseRedis(address);
        services.AddLockClient("named").UseRedis(static _ => throw new InvalidOperationException("It connects."));
        await using var provider = (isFirst ? services : services.ReplaceLeaseStoreWithMemory()).BuildServiceProvider();

        provider.GetRequiredService<IStartupValidator>().Validate();
        await using var held = await provider.GetRequiredService<ILockClient>().AcquireAsync("a");
        await using var named = await provider.GetRequiredKeyedService<ILockClient>("named").AcquireAsync("b");

        Assert.True(held.IsHeld && named.IsHeld);
    }
}
