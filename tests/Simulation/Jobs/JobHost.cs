using LockActors.Actors;
using LockActors.Client;
using LockActors.Jobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Simulation.Jobs;

/// <summary>One process of the application, and the time that its code sees.</summary>
internal sealed class JobHost : TimeProvider
{
    private readonly JobSimulation _run;
    private readonly Node _node;
    private readonly ApplicationLifetime _lifetime = new(NullLogger<ApplicationLifetime>.Instance);
    private readonly ServiceProvider _services;
    private readonly BackgroundService _job;
    private TimeSpan _clockError;

    public JobHost(JobSimulation run, int number)
    {
        _run = run;
        _node = new Node(run.Simulator, new NodeClock(1, run.Simulator.Between(10, 1000), default), $"host {number}");
        Line = run.Store.Connect(_node);
        StartedAt = run.Simulator.Now;
        var log = run.Ledger.Add(this);
        var locks = new LocalLockService(new LocalLockOptions { Limits = run.Limits, Store = Line, Audit = log }, this);
        _services = new ServiceCollection()
            .AddLogging(logging => logging.AddProvider(log))
            .AddSingleton<TimeProvider>(this)
            .AddSingleton(this)
            .AddSingleton<IHostApplicationLifetime>(_lifetime)
            .AddSingleton<ILockClient>(_ => new LockClient(locks, time: this, log: new Logger<LockClient>(log)))
            .AddLockedJob<Job>("job", run.Interval, run.Options with { Name = $"{this}" })
            .BuildServiceProvider();
        _job = _services.GetServices<IHostedService>().OfType<BackgroundService>().Single();
        Assert.True(_job.StartAsync(default).IsCompletedSuccessfully);
        _lifetime.NotifyStarted();
    }

    public JobStore.Line Line { get; }

    public TimeSpan StartedAt { get; }

    /// <summary>When it was killed, or began to stop.</summary>
    public TimeSpan? EndedAt { get; private set; }

    public override long TimestampFrequency => _node.TimestampFrequency;

    public override long GetTimestamp() => _node.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _node.GetUtcNow() + _clockError;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _node.CreateTimer(callback, state, dueTime, period);

    public override string ToString() => $"{_node}";

    public void SetClock(TimeSpan error)
    {
        _run.Ledger.Note($"the clock of {this} is off by {error}");
        _clockError = error;
    }

    public void Freeze(TimeSpan span) => _node.Freeze(span);

    public void Kill()
    {
        _run.Ledger.Note($"{this} is killed");
        EndedAt ??= _run.Simulator.Now;
        _node.Kill();
    }

    /// <summary>Stops as a web application does: its hosted services stop after its requests have drained.</summary>
    public void Stop(TimeSpan draining)
    {
        _run.Ledger.Note($"{this} begins to stop");
        EndedAt = _run.Simulator.Now;
        _node.Run(_lifetime.StopApplication);
        _node.After(draining, () => _ = ExitAsync());
    }

    public async Task<HealthStatus> HealthAsync() =>
        (await _services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;

    private async Task ExitAsync()
    {
        await _job.StopAsync(default);
        _run.Simulator.After(TimeSpan.Zero, Kill);
    }

    private sealed class Job(JobHost host) : ILockedJob
    {
        public async Task RunAsync(JobRun run, CancellationToken cancellationToken)
        {
            var simulation = host._run;
            var overruns = !simulation.IsHealthy && simulation.Simulator.Chance(0.05);
            var length = simulation.Simulator.Between(0, overruns ? simulation.Interval.TotalSeconds * 1.3 : 5);
            var record = simulation.Ledger.Begin(host, run.DueAt);
            await Task.Delay(length, host, cancellationToken);
            record.FinishedAt = cancellationToken.IsCancellationRequested ? null : simulation.Simulator.Now;
        }
    }
}
