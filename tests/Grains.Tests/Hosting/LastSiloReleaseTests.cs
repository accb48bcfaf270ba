using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>The last silo stops, so no lock grain can be activated for a release.</summary>
public sealed class LastSiloReleaseTests
{
    [Fact]
    public async Task Stop_WhileGrainsHoldLocks_RemovesTheirLeases()
    {
        var store = new SharedLeaseStore(TimeProvider.System);
        var builder = PatientCluster.InProcessBuilder(1);
        builder.ConfigureSilo((_, silo) => silo.AddLockGrains(options => options.Store = store));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var options = new AcquireOptions { Ttl = TimeSpan.FromMinutes(5) };
        var handles = await Task.WhenAll(Enumerable.Range(0, 10).Select(number => HolderGrain.RunAsync(
            cluster.Client.GetGrain<IHolderGrain>($"{number}"),
            services => services.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>($"key/{number}")
                .AcquireAsync(options, CancellationToken.None))));

        await cluster.StopAllSilosAsync();

        foreach (var handle in handles)
        {
            await Poll.UntilAsync(
                async () => (await store.LoadAsync(handle.Key)).Lease is null,
                $"the removal of {handle.Key}",
                TimeSpan.FromMinutes(1));
        }
    }

    /// <summary>An ended activation releases on a thread of the pool, which the stop may overtake.</summary>
    [Fact]
    public async Task Release_ThatBeginsAfterTheStop_RemovesTheLease()
    {
        var store = new SharedLeaseStore(TimeProvider.System);
        var builder = PatientCluster.InProcessBuilder(1);
        builder.ConfigureSilo((_, silo) => silo.AddLockGrains(options => options.Store = store));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var options = new AcquireOptions { Ttl = TimeSpan.FromMinutes(5), OutlivesActivation = true };
        var handle = await HolderGrain.RunAsync(
            cluster.Client.GetGrain<IHolderGrain>("late"),
            services => services.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("key/late")
                .AcquireAsync(options, CancellationToken.None));
        await cluster.StopAllSilosAsync();

        await handle.DisposeAsync();

        await Poll.UntilAsync(
            async () => (await store.LoadAsync(handle.Key)).Lease is null,
            $"the removal of {handle.Key}",
            TimeSpan.FromMinutes(1));
    }
}
