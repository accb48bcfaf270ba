using System.Collections.Concurrent;
using LockActors.Contracts;
using LockActors.Samples.Orleans;
using LockActors.TestingHost;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;

namespace LockActors.Grains.Tests;

/// <summary>The checkout grain of the sample, which the manual shows too.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class CheckoutExampleTests : IAsyncLifetime
{
    private readonly ConcurrentDictionary<(string State, GrainId Grain), ClusterMemoryStorage.Row> _rows = new();
    private ApplicationCluster _cluster = null!;

    private IGrainFactory Grains => _cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();

    public async Task InitializeAsync() => _cluster = await ApplicationCluster.StartAsync(
        [true],
        silo => silo.Services.AddGrainStorage(
            "Default", (services, _) => new ClusterMemoryStorage(_rows, services.GetRequiredService<Serializer>())));

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Calls_ThatAreRepeated_HaveTheSameResult()
    {
        var checkout = Grains.GetGrain<ICheckoutGrain>("1");

        await checkout.BeginAsync();
        await checkout.BeginAsync();
        Assert.True(await checkout.ConfirmAsync());
        await checkout.BeginAsync();

        Assert.Null((await Grains.GetGrain<ILockGrain>("seats/1").DescribeAsync())!.Holder);
        Assert.True(await checkout.ConfirmAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Checkouts_WhoseSiloEnds_KeepTheirSeatsForFiveMinutes(bool isKilled)
    {
        var silo = await _cluster.AddSiloAsync(hostsLocks: true);
        var checkouts = Enumerable.Range(1, 50).Select(seat => Grains.GetGrain<ICheckoutGrain>($"{seat}")).ToList();
        await Task.WhenAll(checkouts.Select(async checkout =>
        {
            Assert.Equal(
                silo.Name, await ApplicationCluster.PlacedOnAsync<string>(silo, () => new(checkout.WhereAsync())));
            await checkout.BeginAsync();
        }));

        await (isKilled ? _cluster.KillAsync(silo) : _cluster.StopAsync(silo));

        var members = _cluster.Silos[0].ServiceProvider.GetRequiredService<ISiloStatusOracle>();
        await Poll.UntilAsync(() => members.IsDeadSilo(silo.SiloAddress), "a dead silo", ApplicationCluster.Patience);
        foreach (var checkout in checkouts)
        {
            var seat = await Grains.GetGrain<ILockGrain>($"seats/{checkout.GetPrimaryKeyString()}").DescribeAsync();
            Assert.InRange(seat!.Holder!.ExpiresIn, TimeSpan.FromMinutes(5), TimeSpan.MaxValue);
            Assert.True(await checkout.ConfirmAsync());
        }
    }
}
