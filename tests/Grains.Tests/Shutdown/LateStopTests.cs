using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static LockActors.Grains.Tests.Shutdown.GatedWork;
using static LockActors.Grains.Tests.Shutdown.ShutdownCluster;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>Holders that are registered before Orleans, and whose locks release 3b28013e frees at a shutdown.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LateStopTests(ShutdownCluster cluster) : IClassFixture<ShutdownCluster>
{
    private readonly GatedWork _work = new();

    [Theory]
    [InlineData(Role.Client, false)]
    [InlineData(Role.Client, true)]
    [InlineData(Role.Silo, false)]
    [InlineData(Role.Silo, true)]
    public async Task Stop_OfAHolderWhoseClassIsAlsoTransient_Releases(Role role, bool hasFactory)
    {
        using var host = await StartAsync(role, services => _ = hasFactory
            ? services.AddTransient<Service>().AddHostedService(static provider => provider.GetService<Service>()!)
            : services.AddTransient<Service>().AddHostedService<Service>());

        await host.StopAsync().Soon();

        Assert.False(await cluster.IsStoredAsync(_work.Key));
    }

    [Theory]
    [InlineData(Role.Client, "Orleans.Shop")]
    [InlineData(Role.Client, "Microsoft.Extensions.DependencyInjection")]
    [InlineData(Role.Client, "OpenTelemetry.Shop")]
    [InlineData(Role.Silo, "Orleans.Shop")]
    public async Task Stop_BehindAServiceInALibrarysNamespace_StopsThatOnceAndThenReleases(Role role, string space)
    {
        var between = StopOrderTests.DependentService.In("Shop", space, _work);
        using var host = await StartAsync(
            role, services => services.AddHostedService<Service>().AddSingleton<IHostedService>(between));

        await host.StopAsync().Soon();

        Assert.Equal((1, true), (between.Stops, between.WasHolderRunning));
        Assert.False(await cluster.IsStoredAsync(_work.Key));
    }

    [Fact]
    public async Task Stop_OfAServiceInALibrarysNamespace_BehindWhichNoHolderMayStop_ComesAfterOrleans()
    {
        var between = StopOrderTests.DependentService.In("Shop", "Orleans.Shop", _work);
        using var host = await StartAsync(
            Role.Client,
            services => services.AddTransient<IHostedService, Service>().AddSingleton<IHostedService>(between));
        var stopsBeforeOrleans = -1;
        host.Services.GetRequiredService<IServiceLifecycle>().Stopped.Register(
            (_, _) => Task.FromResult(stopsBeforeOrleans = between.Stops));

        await host.StopAsync().Soon();

        Assert.Equal((0, 1), (stopsBeforeOrleans, between.Stops));
    }

    private async Task<IHost> StartAsync(Role role, Action<IServiceCollection> add)
    {
        var host = await cluster.StartAsync(
            role, Order.OrleansStopsFirst, services => add(services.AddSingleton(_work)));
        await _work.Begun.Task.Soon();
        _work.MayEnd.SetResult();
        return host;
    }
}
