using System.Reflection;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NSubstitute;
using Orleans.Messaging;

namespace LockActors.Grains.Tests;

/// <summary>An application that registers its own gateway list, which release 0.6 replaced with a wrapper.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class OwnGatewayListTests
{
    [Fact]
    public async Task Provider_AsInRelease05_IsTheApplicationsWhileOrleansGetsTheBackoff()
    {
        var own = Substitute.For<IGatewayListProvider>();
        var services = new ServiceCollection().AddOrleansClient(client => client.Services.AddSingleton(own));
        services.AddLockClient().UseOrleans();
        await using var provider = services.BuildServiceProvider();

        Assert.Same(own, Assert.Single(provider.GetServices<IGatewayListProvider>()));

        // This fails if an update of Orleans changes the internal class that reads the list.
        var manager = Type.GetType("Orleans.Messaging.GatewayManager, Orleans.Core", throwOnError: true)!;
        var list = manager.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Single(static field => field.FieldType == typeof(IGatewayListProvider));
        Assert.Same(provider.GetRequiredService<GatewayBackoff>(), list.GetValue(provider.GetRequiredService(manager)));
    }

    [Fact]
    public async Task Client_WithTheBackoff_ConnectsAndLocks()
    {
        // The test cluster registers its own list later, which overrides this one.
        await using var cluster = await ApplicationCluster.StartAsync(
            [true],
            client: static client => client.Services.AddSingleton(Substitute.For<IGatewayListProvider>())
                .AddLockClient().UseOrleans());
        var services = cluster.Client.ServiceProvider;

        await using var handle = await cluster.Client.GetGrain<ILockGrain>("k").AcquireAsync();

        Assert.Single(await services.GetRequiredService<GatewayBackoff>().GetGateways());
    }
}
