using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using LockActors.Jobs;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Client.Tests.Jobs;

/// <summary>An application with one job. Its schedule has a clock of its own, apart from that of the leases.</summary>
internal sealed class JobInstance : IAsyncDisposable
{
    private readonly string _name = $"{Guid.NewGuid()}";
    private readonly SimClock _clock = new();
    private readonly ConcurrentQueue<string> _outcomes = new();
    private readonly MeterListener _listener = new();
    private ServiceProvider _services = null!;

    public ApplicationLifetime Host { get; } = new(NullLogger<ApplicationLifetime>.Instance);

    /// <summary>Whether other hosted services are still starting when the job's own has started.</summary>
    public bool IsHostSlow { get; init; }

    /// <summary>How many timers it has set once it has started.</summary>
    public int Timers { get; init; } = 1;

    public IServiceProvider Services => _services;

    public LogLines Log { get; init; } = new(LogLevel.Warning);

    public ConcurrentQueue<JobRun> Runs { get; } = new();

    public Func<CancellationToken, Task> Work { get; set; } = static _ => Task.CompletedTask;

    public async Task StartAsync(ILockClient client, DateTimeOffset now, object schedule, LockedJobOptions options)
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name == "lockactors.job.runs")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
        {
            if (_name.Equals(tags[0].Value))
            {
                _outcomes.Enqueue((string)tags[1].Value!);
            }
        });
        _listener.Start();
        SetClock(now);
        options = options with { Name = _name };
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(Log))
            .AddSingleton<TimeProvider>(_clock).AddSingleton(_ => client).AddSingleton(this)
            .AddSingleton<IHostApplicationLifetime>(Host);
        _services = (schedule is string cron
            ? services.AddLockedJob<Job>("job", cron, options)
            : services.AddLockedJob<Job>("job", (TimeSpan)schedule, options)).BuildServiceProvider(true);
        Service = _services.GetServices<IHostedService>().OfType<BackgroundService>().Single();
        await Service.StartAsync(default);
        if (!IsHostSlow)
        {
            Host.NotifyStarted();
            await (options.Enabled ? AsleepAsync(Timers) : Service.ExecuteTask!);
        }
    }

    private BackgroundService Service { get; set; } = null!;

    public void SetClock(DateTimeOffset now) => _clock.StepWall(now - _clock.GetUtcNow());

    /// <summary>Wakes the schedule at a time of its wall clock, and waits until it sleeps again.</summary>
    /// <param name="now">The time.</param>
    /// <param name="timers">How many timers it sets: one more for an occurrence that waits for a retry.</param>
    public async Task<JobInstance> AtAsync(DateTimeOffset now, int timers = 1)
    {
        Wake(now);
        await AsleepAsync(timers);
        return this;
    }

    public void Wake(DateTimeOffset now)
    {
        _clock.Pause(TimeSpan.FromSeconds(10));
        SetClock(now);
        _clock.FireDue();
    }

    public Task UntilRunsAsync(int count) =>
        Poll.UntilAsync(() => Runs.Count == count, $"{count} runs", TimeSpan.FromMinutes(1));

    public Task UntilLoggedAsync(string text) => Poll.UntilAsync(
        () => Log.All.Any(line => line.Contains(text, StringComparison.Ordinal)), text, TimeSpan.FromMinutes(1));

    public async Task<string> OutcomeAtAsync(DateTimeOffset now) => await (await AtAsync(now)).OutcomeAsync();

    public async Task<string> OutcomeAsync()
    {
        string? outcome = null;
        await Poll.UntilAsync(() => _outcomes.TryDequeue(out outcome), "an outcome", TimeSpan.FromMinutes(1));
        return outcome!;
    }

    public async Task<HealthReportEntry> HealthAsync() =>
        (await _services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[$"job-{_name}"];

    public async ValueTask DisposeAsync()
    {
        Host.StopApplication();
        await Service.StopAsync(default);
        await Service.ExecuteTask!;
        await _services.DisposeAsync();
        _listener.Dispose();
    }

    public Task AsleepAsync(int timers = 1) =>
        Poll.UntilAsync(() => _clock.ArmedTimers == timers, $"{timers} timers", TimeSpan.FromMinutes(1));

    internal sealed class Job(JobInstance instance) : ILockedJob
    {
        public Task RunAsync(JobRun run, CancellationToken cancellationToken)
        {
            instance.Runs.Enqueue(run);
            return instance.Work(cancellationToken);
        }
    }
}
