using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static LockActors.Grains.Tests.Shutdown.ShutdownCluster;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>A service that fails to stop does not keep the other services from releasing their locks.</summary>
public sealed class FailingStopTests(ShutdownCluster cluster) : IClassFixture<ShutdownCluster>
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Stop_WhenOneOfThreeServicesThrows_StopsAllBeforeOrleans(int failing)
    {
        GatedWork[] works = [new(), new(), new()];
        using var host = await cluster.StartAsync(Role.Client, Order.OrleansStopsFirst, services =>
        {
            foreach (var work in works)
            {
                work.MayEnd.SetResult();
                services.AddSingleton<IHostedService>(
                    all => ActivatorUtilities.CreateInstance<Service>(all, work, work == works[failing]));
            }
        });
        await Task.WhenAll(works.Select(static work => work.Begun.Task)).Soon();

        await Assert.ThrowsAsync<FormatException>(() => host.StopAsync().Soon());

        Assert.Equal(
            [true, true, true],
            host.Services.GetServices<IHostedService>().OfType<Service>().Select(static it => it.StoppedBeforeOrleans));
        await Task.WhenAll(works.Select(work => cluster.UntilFreeAsync(work.Key)));
    }

    private sealed class Service(ILockClient locks, IServiceLifecycle orleans, GatedWork work, bool fails)
        : GatedWork.Service(locks, work)
    {
        public bool StoppedBeforeOrleans { get; private set; }

        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken);
            StoppedBeforeOrleans = !orleans.Stopped.Token.IsCancellationRequested;
            if (fails)
            {
                throw new FormatException();
            }
        }
    }
}
