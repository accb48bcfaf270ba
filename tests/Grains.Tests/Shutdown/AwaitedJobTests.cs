using LockActors.Jobs;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static LockActors.Grains.Tests.Shutdown.ShutdownCluster;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>A job runs on demand, without a cancellation token, while Orleans stops before it.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class AwaitedJobTests(ShutdownCluster cluster) : IClassFixture<ShutdownCluster>
{
    private readonly GatedWork _work = new();

    [Theory]
    [InlineData(Role.Client, true)]
    [InlineData(Role.Client, false)]
    [InlineData(Role.Silo, true)]
    public async Task Run_ThatALaterServiceAwaits_FinishesAsInRelease08(Role role, bool isScheduled)
    {
        var job = new Export();
        var caller = new Caller();
        using var host = await cluster.StartAsync(role, Order.OrleansStopsFirst, services =>
        {
            services.AddSingleton(job).AddLockedJob<Export>(job.Key, "0 0 29 2 *", new() { Enabled = isScheduled });
            services.AddSingleton<IHostedService>(caller);
            _work.AddTo(services, GatedWork.Kind.Service);
        });
        caller.Run = host.Services.GetRequiredService<ILockedJobRunner>().TryRunAsync(job.Key);
        await Task.WhenAll(job.Begun.Task, _work.Begun.Task).Soon();
        _work.MayEnd.SetResult();

        // The holder's release shows that Orleans has begun to stop the work.
        var stop = host.StopAsync();
        await cluster.UntilFreeAsync(_work.Key);
        job.MayEnd.SetResult();
        await stop.Soon();

        Assert.True(await caller.Run);
    }

    /// <summary>Orleans would wait for a third of the shutdown timeout, which is longer than the test waits.</summary>
    [Fact]
    public async Task Run_ThatNoServiceAwaits_DoesNotDelayTheStopAsInRelease09()
    {
        var job = new Export();
        using var host = await cluster.StartAsync(Role.Client, Order.OrleansStopsFirst, services => services
            .PostConfigure<HostOptions>(static options => options.ShutdownTimeout = TimeSpan.FromHours(1))
            .AddSingleton(job).AddLockedJob<Export>(job.Key, "0 0 29 2 *", new() { Enabled = false })
            .AddSingleton<IHostedService>(new Caller()));
        var run = host.Services.GetRequiredService<ILockedJobRunner>().TryRunAsync(job.Key);
        await job.Begun.Task.Soon();

        await host.StopAsync().Soon();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run.Soon());
    }

    [Theory]
    [InlineData(Role.Client, Order.OrleansStopsFirst)]
    [InlineData(Role.Silo, Order.OrleansStopsFirst)]
    [InlineData(Role.Client, Order.Concurrent)]
    public async Task Run_OfAJobThatStopsNext_IsCancelledAndReleasesAsInRelease09(Role role, Order order)
    {
        var job = new Export();
        using var host = await cluster.StartAsync(role, order, services => services
            .AddSingleton<IHostedService>(new Caller())
            .AddSingleton(job).AddLockedJob<Export>(job.Key, "0 0 29 2 *", new() { Enabled = false }));
        var run = host.Services.GetRequiredService<ILockedJobRunner>().TryRunAsync(job.Key);
        await job.Begun.Task.Soon();

        await host.StopAsync().Soon();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run.Soon());
        await cluster.UntilFreeAsync(job.Key);
    }

    private sealed class Export : ILockedJob
    {
        public LockKey Key { get; } = $"export/{Guid.NewGuid():N}";

        public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task RunAsync(JobRun run, CancellationToken cancellationToken)
        {
            Begun.SetResult();
            return MayEnd.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class Caller : IHostedService
    {
        public Task<bool> Run { get; set; } = Task.FromResult(false);

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Run;
    }
}
