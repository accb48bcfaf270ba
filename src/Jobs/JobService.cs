using LockActors.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

/// <summary>Follows the schedule of one job. It lets no exception reach the host, which would stop.</summary>
internal sealed class JobService(
    JobDefinition job,
    ILockClient client,
    JobStatus status,
    IServiceScopeFactory scopes,
    TimeProvider time,
    ILogger<JobService> log) : BackgroundService
{
    /// <summary>Timers do not follow a wall clock that is set, so it is read this often.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(10);

    private readonly JobLocks _locks = new(job, client, time, log);
    private Task _running = Task.CompletedTask;
    private volatile bool _isRunning;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var due = job.Schedule.After(time.GetUtcNow());
        await CheckAsync(stoppingToken).ConfigureAwait(false);
        log.JobScheduled(job.Name, due);
        while (await WaitAsync(due, stoppingToken).ConfigureAwait(false))
        {
            await BeginAsync(due, stoppingToken).ConfigureAwait(false);
            due = job.Schedule.After(due);
            if (time.GetUtcNow() is var now && job.Schedule.After(due) <= now)
            {
                // A process that stood still does not work off the times that passed.
                due = job.Schedule.After(now);
            }
        }

        await _running.ConfigureAwait(false);
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        try
        {
            await _locks.CheckAsync(stop).ConfigureAwait(false);
        }
        catch (LockRejectedException error) when (!error.Violation.MayPass)
        {
            log.JobRefused(job.Name, error.Message);
            status.Refuse(error.Message);
        }
        catch (Exception)
        {
            // The lock service may be there when the job is due. If it is not, that is logged then.
        }
    }

    /// <returns>False when the host stops.</returns>
    private async Task<bool> WaitAsync(DateTimeOffset due, CancellationToken stop)
    {
        status.Plan(due);
        while (!stop.IsCancellationRequested && due - time.GetUtcNow() is { Ticks: > 0 } left)
        {
            var sleep = Math.Ceiling(Math.Min(left.TotalMilliseconds, LongestSleep.TotalMilliseconds));
            await Task.Delay(TimeSpan.FromMilliseconds(sleep), time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return !stop.IsCancellationRequested;
    }

    private async Task BeginAsync(DateTimeOffset due, CancellationToken stop)
    {
        try
        {
            var (handle, otherwise) = _isRunning
                ? (null, JobOutcome.Skipped)
                : await _locks.TakeAsync(due, stop).ConfigureAwait(false);
            if (handle is not null)
            {
                _isRunning = true;
                _running = Task.Run(() => RunAsync(new JobRun(handle, due), stop), CancellationToken.None);
                return;
            }

            if (otherwise == JobOutcome.Skipped)
            {
                log.JobSkipped(job.Name, due, job.Key);
            }

            status.Count(otherwise);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            status.Count(JobOutcome.Cancelled);
        }
        catch (Exception error)
        {
            log.JobMissed(job.Name, due, error.Message);
            status.Count(JobOutcome.Missed);
        }
    }

    private async Task RunAsync(JobRun run, CancellationToken stop)
    {
        var (begunAt, begun) = (time.GetUtcNow(), time.GetTimestamp());
        var outcome = await WorkAsync(run, stop).ConfigureAwait(false);
        var duration = time.GetElapsedTime(begun);
        await run.Handle.DisposeAsync().ConfigureAwait(false);
        log.JobEnded(job.Name, run.DueAt, outcome, duration);
        _isRunning = false;
        status.Count(outcome, (begunAt, duration));
    }

    private async Task<JobOutcome> WorkAsync(JobRun run, CancellationToken stop)
    {
        var lost = run.Handle.LostToken;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(lost, stop);
        FlowLocks.Note(run.Handle);
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var work = (ILockedJob)scope.ServiceProvider.GetRequiredService(job.Type);
                await work.RunAsync(run, either.Token).ConfigureAwait(false);
            }

            return lost.IsCancellationRequested ? JobOutcome.Lost : JobOutcome.Succeeded;
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested || stop.IsCancellationRequested)
        {
            return lost.IsCancellationRequested ? JobOutcome.Lost : JobOutcome.Cancelled;
        }
        catch (Exception error)
        {
            log.JobThrew(error, job.Name, run.DueAt);
            return lost.IsCancellationRequested ? JobOutcome.Lost : JobOutcome.Failed;
        }
    }
}
