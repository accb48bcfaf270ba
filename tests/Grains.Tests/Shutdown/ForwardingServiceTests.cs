using System.Threading.Channels;
using LockActors.Client;
using LockActors.Hosting;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static LockActors.Grains.Tests.Shutdown.ShutdownCluster;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>A holder is registered before its silo, to forward what grains write when they are deactivated.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ForwardingServiceTests(ShutdownCluster cluster) : IClassFixture<ShutdownCluster>
{
    [Theory]
    [InlineData(typeof(LastingForwarder), ServiceLifetime.Singleton, 20)]
    [InlineData(typeof(Forwarder), ServiceLifetime.Transient, 20)]
    [InlineData(typeof(Forwarder), ServiceLifetime.Singleton, 0)]
    public async Task Holder_ForwardsTheMessages_OnlyIfItKeepsItsPlace(Type type, ServiceLifetime lifetime, int count)
    {
        var outbox = await ShutDownAsync(services => services.Add(new(typeof(IHostedService), type, lifetime)));

        Assert.Equal((count, 20 - count), (outbox.Forwarded, outbox.Messages.Reader.Count));
    }

    /// <summary>It does so with release 64e20ad1.</summary>
    [Fact]
    public async Task Holder_WhoseClassIsAlsoTransient_ForwardsTheMessages()
    {
        var outbox = await ShutDownAsync(static services =>
            services.AddTransient<Forwarder>().AddHostedService<Forwarder>());

        Assert.Equal(20, outbox.Forwarded);
    }

    /// <summary>It does so with release 64e20ad1.</summary>
    [Fact]
    public async Task Holder_BehindAServiceInALibrarysNamespace_ForwardsTheMessages()
    {
        var between = StopOrderTests.DependentService.In("Shop", "Orleans.Shop", new());

        var outbox = await ShutDownAsync(services =>
            services.AddHostedService<Forwarder>().AddSingleton<IHostedService>(between));

        Assert.Equal(20, outbox.Forwarded);
    }

    /// <summary>Stops a silo with 20 grains, each of which writes a message.</summary>
    private async Task<Outbox> ShutDownAsync(Action<IServiceCollection> add)
    {
        var outbox = new Outbox();
        using var host = await cluster.StartAsync(
            Role.Silo, Order.OrleansStopsFirst, services => add(services.AddSingleton(outbox)));
        await outbox.Begun.Task.Soon();
        var grains = host.Services.GetRequiredService<IGrainFactory>();
        for (var number = 0; number < 20; number++)
        {
            await grains.GetGrain<IOutboxWriterGrain>(Guid.NewGuid()).ActivateAsync();
        }

        await host.StopAsync().Soon();
        return outbox;
    }

    private class Forwarder(ILockClient locks, Outbox outbox) : LockBackgroundService(locks, $"out/{Guid.NewGuid():N}")
    {
        protected override async Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken)
        {
            outbox.Begun.SetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (outbox.Messages.Reader.TryRead(out _))
            {
                outbox.Forwarded++;
            }
        }
    }

    private sealed class LastingForwarder(ILockClient locks, Outbox outbox) : Forwarder(locks, outbox)
    {
        protected override bool KeepsStopOrder => true;
    }
}

public sealed class Outbox
{
    public Channel<GrainId> Messages { get; } = Channel.CreateUnbounded<GrainId>();

    public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public int Forwarded { get; set; }
}

public interface IOutboxWriterGrain : IGrainWithGuidKey
{
    Task ActivateAsync();
}

[global::Orleans.Placement.PreferLocalPlacement]
public sealed class OutboxWriterGrain(Outbox outbox) : Grain, IOutboxWriterGrain
{
    public Task ActivateAsync() => Task.CompletedTask;

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        outbox.Messages.Writer.WriteAsync(this.GetGrainId(), cancellationToken).AsTask();
}
