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
        var outbox = new Outbox();
        using var host = await cluster.StartAsync(Role.Silo, Order.OrleansStopsFirst, services =>
            services.AddSingleton(outbox).Add(new(typeof(IHostedService), type, lifetime)));
        await outbox.Begun.Task.Soon();
        var grains = host.Services.GetRequiredService<IGrainFactory>();
        for (var number = 0; number < 20; number++)
        {
            await grains.GetGrain<IOutboxWriterGrain>(Guid.NewGuid()).ActivateAsync();
        }

        await host.StopAsync().Soon();

        Assert.Equal((count, 20 - count), (outbox.Forwarded, outbox.Messages.Reader.Count));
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
