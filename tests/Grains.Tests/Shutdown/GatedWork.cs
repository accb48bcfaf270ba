using LockActors.Client;
using LockActors.Hosting;
using LockActors.Jobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>Work under a lock that continues after its cancellation, until the test lets it end.</summary>
public sealed class GatedWork : ILockedJob
{
    public enum Kind
    {
        Service,
        Job,
        ManualJob,
        ElectionUntilApplicationStops,
        ElectionUntilServiceStops,
        RunUntilApplicationStops,
        RunUntilServiceStops,
    }

    public LockKey Key { get; } = $"work/{Guid.NewGuid():N}";

    public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Cancelled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task RunAsync(JobRun run, CancellationToken cancellationToken) => WorkAsync(run.Handle, cancellationToken);

    internal void AddTo(IServiceCollection services, Kind kind)
    {
        services.AddSingleton(this);
        if (kind is Kind.Job or Kind.ManualJob)
        {
            services.AddLockedJob<GatedWork>(Key, TimeSpan.FromSeconds(1), new() { Enabled = kind == Kind.Job });
        }

        services.AddSingleton<IHostedService>(provider => kind == Kind.Service
            ? new Service(provider.GetRequiredService<ILockClient>(), this)
            : new Caller(provider, this, kind));
    }

    private async Task WorkAsync(ILockHandle handle, CancellationToken cancellationToken)
    {
        using var registration = cancellationToken.Register(() => Cancelled.TrySetResult());
        Begun.TrySetResult();
        await Cancelled.Task;
        await MayEnd.Task;
    }

    internal class Service(ILockClient locks, GatedWork work) : LockBackgroundService(locks, work.Key)
    {
        protected override Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken) =>
            work.WorkAsync(handle, cancellationToken);
    }

    private sealed class Caller(IServiceProvider services, GatedWork work, Kind kind) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            var locks = services.GetRequiredService<ILockClient>();
            var host = services.GetRequiredService<IHostApplicationLifetime>();
            await UntilAsync(host.ApplicationStarted);
            await (kind switch
            {
                Kind.ManualJob => services.GetRequiredService<ILockedJobRunner>().TryRunAsync(work.Key, stoppingToken),
                Kind.ElectionUntilApplicationStops => LeadAsync(locks, host.ApplicationStopping),
                Kind.ElectionUntilServiceStops => LeadAsync(locks, stoppingToken),
                Kind.RunUntilApplicationStops => RunAsync(host.ApplicationStopping),
                Kind.RunUntilServiceStops => RunAsync(stoppingToken),
                _ => Task.CompletedTask,
            });

            Task RunAsync(CancellationToken until) => locks.RunAsync(work.Key, work.WorkAsync, null, until);
        }

        private static async Task UntilAsync(CancellationToken cancellationToken) => await new TaskCompletionSource()
            .Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        private async Task LeadAsync(ILockClient locks, CancellationToken stoppingToken)
        {
            await using var election =
                await locks.ElectLeaderAsync(work.Key, work.WorkAsync, cancellationToken: stoppingToken);
            await UntilAsync(stoppingToken);
        }
    }
}
