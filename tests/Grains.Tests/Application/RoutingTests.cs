using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>Where an application's silos activate lock grains, and for how long they keep them.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RoutingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewKey_IsActivatedOnTheSiloOfItsCaller_AndFoundByOtherSilos(bool skipsLookups)
    {
        await using var cluster = await ApplicationCluster.StartAsync([true, true], silo =>
        {
            if (skipsLookups)
            {
                silo.AddLockGrains().SkipDirectoryLookups().SkipDirectoryLookups();
            }
        });

        for (var i = 0; i < 20; i++)
        {
            var (caller, other) = (cluster.Silos[i % 2], cluster.Silos[1 - (i % 2)]);
            Assert.Equal(LockOutcome.Granted, (await GrainOf(caller, i).AcquireAsync(new AcquireCall())).Outcome);
            Assert.Equal(LockOutcome.Busy, (await GrainOf(other, i).AcquireAsync(new AcquireCall())).Outcome);
            Assert.Equal($"{caller.SiloAddress}", (await GrainOf(other, i).DescribeAsync())!.ToSnapshot().Member);
        }

        Assert.IsType<PreferLocalPlacement>(StrategyOf(cluster));
        var cache = cluster.Silos[0].ServiceProvider.GetService<IGrainDirectoryCache>();
        Assert.Equal(skipsLookups, cache is GuessingDirectoryCache);
    }

    [Theory]
    [InlineData(typeof(HashBasedPlacement))]
    [InlineData(typeof(ResourceOptimizedPlacement))]
    public async Task Placement_ThatTheApplicationRegistered_AppliesToLockGrains(Type strategy)
    {
        await using var cluster = await ApplicationCluster.StartAsync(
            [true], silo => silo.Services.AddSingleton(typeof(PlacementStrategy), strategy));

        Assert.IsType(strategy, StrategyOf(cluster));
    }

    [Fact]
    public async Task SkipDirectoryLookups_WithoutACache_FailsTheStart()
    {
        var error = await Assert.ThrowsAsync<OrleansConfigurationException>(() => ApplicationCluster.StartAsync(
            [true],
            static silo => silo.AddLockGrains().SkipDirectoryLookups()
                .Configure<GrainDirectoryOptions>(static directory => directory.CacheSize = 0)));

        Assert.Contains("CacheSize above 0", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void SkipDirectoryLookups_WithTheDefaultDirectory_SaysWhichOneItIsFor()
    {
        using var services = new ServiceCollection().BuildServiceProvider();

        var error = Assert.Throws<OrleansConfigurationException>(new LocationGuessing(services).ValidateConfiguration);

        Assert.Contains("AddDistributedGrainDirectory()", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task IdleAfterAndLongHeld_ReachTheActors()
    {
        await using var cluster = await ApplicationCluster.StartAsync([true], static silo => silo.AddLockGrains(
            static options => (options.IdleAfter, options.LongHeld) = (TimeSpan.FromMinutes(7), ["leader/"])));

        var actors = cluster.Silos[0].ServiceProvider.GetRequiredService<LockGrainServices>().Table;

        Assert.Equal((7, "leader/"), (actors.Memory.TotalMinutes, Assert.Single(actors.LongHeld)));
    }

    [Fact]
    public async Task MaxRecurringKeys_ReachesTheActors_UnlessItIsOutOfRange()
    {
        await using var cluster = await StartAsync(7);
        var error = await Assert.ThrowsAsync<OrleansConfigurationException>(() => StartAsync(-1));

        var actors = cluster.Silos[0].ServiceProvider.GetRequiredService<LockGrainServices>().Table;
        Assert.Equal(7, actors.MaxRecurringKeys);
        Assert.Contains("MaxRecurringKeys is -1", error.Message, StringComparison.Ordinal);

        static Task<ApplicationCluster> StartAsync(int limit) => ApplicationCluster.StartAsync(
            [true], silo => silo.AddLockGrains(options => options.MaxRecurringKeys = limit));
    }

    private static ILockGrain GrainOf(InProcessSiloHandle silo, int order) =>
        silo.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>($"orders/{order}");

    private static PlacementStrategy StrategyOf(ApplicationCluster cluster) => cluster.Silos[0].ServiceProvider
        .GetRequiredService<PlacementStrategyResolver>().GetPlacementStrategy(GrainType.Create(LockGrainTypes.Lock));
}
