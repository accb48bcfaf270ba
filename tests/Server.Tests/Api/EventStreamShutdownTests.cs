using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Server.Tests;

public sealed class EventStreamShutdownTests
{
    /// <summary>The monitor of a cluster polls every silo, which fails once this one leaves.</summary>
    [Fact]
    public async Task Stop_WithAnOpenStream_StopsReadingTheMonitorAtOnce()
    {
        var service = new LocalLockService();
        var monitor = new WatchedMonitor(service);
        await using var server = await RunningServer.StartAsync(
            service, services: services => services.AddSingleton<ILockMonitor>(monitor));
        using var events = await EventReader.OpenAsync(server);
        var reading = await monitor.Reading.Task.Soon();
        Assert.False(reading.IsCancellationRequested);

        server.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.True(reading.IsCancellationRequested);
    }

    private sealed class WatchedMonitor(ILockMonitor monitor) : ILockMonitor
    {
        public TaskCompletionSource<CancellationToken> Reading { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ValueTask<LockCluster> ClusterAsync(CancellationToken cancellationToken) =>
            monitor.ClusterAsync(cancellationToken);

        public ValueTask<LockOverview> OverviewAsync(CancellationToken cancellationToken) =>
            monitor.OverviewAsync(cancellationToken);

        public ValueTask<LockActivity> ActivityAsync(LockKey key, CancellationToken cancellationToken) =>
            monitor.ActivityAsync(key, cancellationToken);

        public IAsyncEnumerable<LockEventBatch> EventsAsync(
            LockEventPosition? after, CancellationToken cancellationToken)
        {
            Reading.TrySetResult(cancellationToken);
            return monitor.EventsAsync(after, cancellationToken);
        }
    }
}
