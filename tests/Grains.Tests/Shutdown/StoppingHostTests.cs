using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static LockActors.Grains.Tests.Shutdown.GatedWork;
using static LockActors.Grains.Tests.Shutdown.ShutdownCluster;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>An application stops while it holds or awaits a lock.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoppingHostTests(ShutdownCluster cluster) : IClassFixture<ShutdownCluster>, IDisposable
{
    private readonly GatedWork _work = new();
    private readonly LogLines _log = new(LogLevel.Warning);

    public static IEnumerable<object[]> Stops =>
        from role in Enum.GetValues<Role>()
        from order in Enum.GetValues<Order>()
        from kind in Enum.GetValues<Kind>()
        where (role, order, kind) is not
            (not Role.LastSilo, Order.OrleansStopsFirst, Kind.RunUntilServiceStops or Kind.ElectionUntilServiceStops)
        select new object[] { role, order, kind };

    public void Dispose() => _log.Dispose();

    [Theory]
    [MemberData(nameof(Stops))]
    public async Task Stop_WhileWorkRuns_ReleasesAfterItsEnd(Role role, Order order, Kind kind)
    {
        using var host = await cluster.StartAsync(role, order, services => _work.AddTo(services, kind));

        await StopAsync(host);

        await cluster.UntilFreeAsync(_work.Key);
    }

    [Theory]
    [InlineData(Role.Client)]
    [InlineData(Role.Silo)]
    public async Task Stop_BeforeTheCallerCancelsItsRun_LeavesItRunningAndWarns(Role role)
    {
        using var host = await cluster.StartAsync(
            role, Order.OrleansStopsFirst, services => _work.AddTo(services, Kind.RunUntilServiceStops), _log);

        await StopAsync(host);

        Assert.Contains("registered after UseOrleans", Assert.Single(_log.All));
    }

    [Theory]
    [InlineData(Order.OrleansStopsFirst, true)]
    [InlineData(Order.Concurrent, false)]
    public async Task Stop_BeforeALeaderResigns_KeepsItsLockAsInRelease08(Order order, bool hasToken)
    {
        using var host = await cluster.StartAsync(Role.Client, order, static _ => { });
        using var resign = new CancellationTokenSource();
        await using var election = await host.Services.GetRequiredService<ILockClient>().ElectLeaderAsync(
            _work.Key, static (_, _) => Task.CompletedTask, cancellationToken: hasToken ? resign.Token : default);

        await host.StopAsync().Soon();

        Assert.True(election.IsLeader);
        Assert.True(await cluster.IsStoredAsync(_work.Key));
    }

    [Fact]
    public async Task Stop_WhenTheWorkDoesNotEnd_StopsOrleansAndKeepsTheLock()
    {
        using var host = await cluster.StartAsync(Role.Client, Order.OrleansStopsFirst, services => _work.AddTo(
            services.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.Zero), Kind.Service));
        await _work.Begun.Task.Soon();

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await ((IHostedService)host.Services.GetRequiredService<IClusterClient>()).StopAsync(default).Soon();

        Assert.True(await cluster.IsStoredAsync(_work.Key));
    }

    [Theory]
    [InlineData(Role.Client, Order.HolderStopsFirst, typeof(OverridingService), false)]
    [InlineData(Role.Client, Order.OrleansStopsFirst, typeof(OverridingService), false)]
    [InlineData(Role.Client, Order.Concurrent, typeof(OverridingService), false)]
    [InlineData(Role.Client, Order.OrleansStopsFirst, typeof(ReimplementingService), true)]
    [InlineData(Role.LastSilo, Order.OrleansStopsFirst, typeof(OverridingService), true)]
    public async Task Stop_AsInRelease08_CallsAnOverrideOnceBeforeTheCancellation(
        Role role, Order order, Type type, bool isAfterOrleans)
    {
        using var host = await cluster.StartAsync(
            role, order, services => services.AddSingleton(_work).AddSingleton(typeof(IHostedService), type));

        await StopAsync(host);

        var service = host.Services.GetServices<IHostedService>().OfType<OverridingService>().Single();
        Assert.Equal([(false, isAfterOrleans)], service.Calls);
    }

    [Theory]
    [InlineData(Role.Client, true)]
    [InlineData(Role.Client, false)]
    [InlineData(Role.Silo, true)]
    public async Task Dispose_OfASingletonWithHandles_DoesNotWaitAndWarnsOnce(Role role, bool isStopped)
    {
        var host = await cluster.StartAsync(
            role, Order.HolderStopsFirst, static services => services.AddSingleton<Singleton>(), _log);
        await host.Services.GetRequiredService<Singleton>().AcquireAsync(_work.Key);

        await (isStopped ? host.StopAsync() : Task.CompletedTask).Soon();
        await ((IAsyncDisposable)host).DisposeAsync().AsTask().Soon();

        Assert.Contains("registered after UseOrleans", Assert.Single(_log.All));
    }

    [Theory]
    [InlineData(Role.Client)]
    [InlineData(Role.Silo)]
    public async Task Acquire_AfterTheStop_FailsUnlessItsCallerCanCancelIt(Role role)
    {
        using var host = await cluster.StartAsync(role, Order.HolderStopsFirst, static _ => { });
        var locks = host.Services.GetRequiredService<ILockClient>();
        await host.StopAsync();
        using var stopping = new CancellationTokenSource();

        var waiting = locks.AcquireAsync("other", null, stopping.Token).AsTask();
        var error = await Assert.ThrowsAsync<LockUnavailableException>(
            () => locks.AcquireAsync(_work.Key).Soon());
        await stopping.CancelAsync();

        Assert.Contains("Orleans has stopped", error.Message);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.Soon());
    }

    private async Task StopAsync(IHost host)
    {
        await _work.Begun.Task.Soon();
        var stop = host.StopAsync();
        await _work.Cancelled.Task.Soon();
        Assert.True(await cluster.IsStoredAsync(_work.Key));
        _work.MayEnd.SetResult();
        await stop.Soon();
    }

    private class OverridingService(ILockClient locks, GatedWork work, IServiceLifecycle orleans) : Service(locks, work)
    {
        private readonly Task _cancelled = work.Cancelled.Task;

        public List<(bool WasCancelled, bool IsAfterOrleans)> Calls { get; } = [];

        public override Task StopAsync(CancellationToken cancellationToken)
        {
            Calls.Add((_cancelled.IsCompleted, orleans.Stopped.Token.IsCancellationRequested));
            return base.StopAsync(cancellationToken);
        }
    }

    private sealed class ReimplementingService(ILockClient locks, GatedWork work, IServiceLifecycle orleans)
        : OverridingService(locks, work, orleans), IHostedService
    {
        Task IHostedService.StopAsync(CancellationToken cancellationToken) => StopAsync(cancellationToken);
    }

    private sealed class Singleton(ILockClient locks) : IAsyncDisposable
    {
        private readonly List<ILockHandle> _handles = [];

        public async Task AcquireAsync(LockKey key)
        {
            _handles.Add(await locks.AcquireAsync($"{key}/1"));
            _handles.Add(await locks.AcquireAsync($"{key}/2"));
            _handles.Add(await locks.AcquireAsync($"{key}/3", new() { MinHold = Forever }));
        }

        public async ValueTask DisposeAsync() =>
            await Task.WhenAll(_handles.Select(static handle => handle.DisposeAsync().AsTask()));
    }
}
