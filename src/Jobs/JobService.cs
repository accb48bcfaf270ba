using LockActors.Client;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

/// <summary>The hosted service that schedules one job. It lets no exception escape, because that would stop the
/// host.</summary>
internal sealed class JobService(
    JobDefinition job,
    JobRunner runner,
    JobHealthAndMetrics status,
    TimeProvider time,
    ILogger<JobService> log,
    IHostApplicationLifetime? host = null) : BackgroundService, IJobService
{
    /// <summary>An attempt that begins this long after its due time is late.</summary>
    private static readonly TimeSpan OnTime = TimeSpan.FromSeconds(1);

    private readonly List<Task> _attempts = [];
    private readonly Lock _gate = new();

    private ScheduleTimer _clock = null!;
    private DateTimeOffset _startedAt;
    private Task _lateAttempt = Task.CompletedTask;
    private DateTimeOffset? _lastRun;

    /// <summary>Reads the clock at once: <see cref="ExecuteAsync"/> begins on another thread.</summary>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _startedAt = time.GetUtcNow();
        _clock = new ScheduleTimer(job.Schedule, _startedAt, time);
        return base.StartAsync(cancellationToken);
    }

    public Task StopEarlyAsync(RunningWork transport)
    {
        if (RunningWork.Of(runner.Locks.Client) == transport)
        {
            runner.Dispose();
        }

        return ExecuteTask ?? Task.CompletedTask;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // This applies to a disabled job too, which may have been started manually.
        stoppingToken.Register(runner.Dispose);
        if (!job.Options.Enabled)
        {
            log.JobDisabled(job.Name);
            return;
        }

        using var running = runner.DelayTransportStop();
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(
            stoppingToken, host?.ApplicationStopping ?? default);
        try
        {
            await FollowAsync(stopping.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            if (!stopping.IsCancellationRequested)
            {
                Refuse(error.Message);
            }
        }

        await Task.WhenAll(_attempts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task FollowAsync(CancellationToken stopping)
    {
        Announce();
        await WaitForHostAsync(stopping).ConfigureAwait(false);
        _attempts.Add(CheckAsync(stopping));
        CatchUp(stopping);
        while (true)
        {
            var due = await _clock.WaitAsync(status.Plan, stopping).ConfigureAwait(false);
            stopping.ThrowIfCancellationRequested();
            Begin(due.Last, isCatchUp: false, stopping);
            if (due.Count > 1)
            {
                // After the attempt has begun, so that its success does not hide this from the health check.
                log.JobPassedOver(job.Name, due.Count - 1, due.First);
                status.Count(new(JobOutcome.Missed), status.Problems, due.Count - 1);
            }
        }
    }

    private void Announce()
    {
        status.Plan(_clock.Next);
        log.JobScheduled(job.Name, _clock.Next);
        if (job.Schedule is CronSchedule { DayFields: var (ofMonth, ofWeek) })
        {
            log.JobHasTwoDayFields(job.Name, ofMonth, ofWeek);
        }
    }

    /// <summary>Waits until the host has started, because later hosted services may prepare what the job
    /// needs.</summary>
    private async Task WaitForHostAsync(CancellationToken stopping)
    {
        if (host is not null)
        {
            var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            using var registration = host.ApplicationStarted.Register(started.SetResult);
            await started.Task.WaitAsync(stopping).ConfigureAwait(false);
        }
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        try
        {
            await runner.Locks.CheckAsync(stopping).ConfigureAwait(false);
        }
        catch (LockRejectedException error) when (!error.Violation.MayPass)
        {
            var isForThreshold = error.Violation.Field == "minHold" && job.Options.MinHold is null;
            Refuse(isForThreshold ? $"MisfireThreshold needs a MinHold twice as long. {error.Message}" : error.Message);
        }
        catch (Exception)
        {
            // The lock service may be reachable by the time the job is due. Until then the health check reports it.
        }

        await RecordStoreAgeAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Makes Redis record since when it has its data, which it does when its age is first read. A later
    /// catch-up needs a record from before the due time, if Redis has restarted or was ever flushed.</summary>
    private async Task RecordStoreAgeAsync(CancellationToken stopping)
    {
        if (runner.Locks.Service?.Find<ILeaseDurabilityInfo>() is { LeasesOutliveProcess: true } service)
        {
            await service.ReadStoreAgeAsync(stopping).AsTask().Observed().WaitAsync(stopping).ConfigureAwait(false);
        }
    }

    private void Refuse(string cause)
    {
        status.Refuse(cause);
        log.JobRefused(job.Name, cause);
    }

    /// <summary>Handles the last occurrence before startup, which may have been missed or may still be running. This
    /// needs leases that outlive their process.</summary>
    private void CatchUp(CancellationToken stopping)
    {
        if (runner.Locks.Service?.Find<ILeaseDurabilityInfo>() is not { LeasesOutliveProcess: true }
            || _clock.Previous() is not { } due)
        {
            return;
        }

        var previous = new JobOccurrence(job, due);
        if (_startedAt <= previous.Latest)
        {
            Begin(due, isCatchUp: true, stopping);
        }
        else
        {
            _attempts.Add(FollowEarlierRunAsync(previous, stopping));
        }
    }

    private async Task FollowEarlierRunAsync(JobOccurrence occurrence, CancellationToken stopping)
    {
        try
        {
            var known = status.Problems;
            var run = new MissedOccurrenceObserver(occurrence, runner.Locks, time);
            if (await run.FollowAsync(stopping).ConfigureAwait(false) is { } outcome)
            {
                Report(occurrence, new(outcome), known);
            }
        }
        catch (Exception error) when (error is LockException or OperationCanceledException)
        {
            // The occurrence was not this instance's to run, and the health check reports an outage.
        }
    }

    private void Begin(DateTimeOffset due, bool isCatchUp, CancellationToken stopping)
    {
        lock (_gate)
        {
            // The clock was set back, and the claim may have expired.
            if (due == _lastRun)
            {
                return;
            }
        }

        var isLate = time.GetUtcNow() - due > OnTime || !_lateAttempt.IsCompleted;
        var attempt = AttemptAsync(new JobOccurrence(job, due), isCatchUp, _lateAttempt, stopping);
        _lateAttempt = isLate ? attempt : Task.CompletedTask;
        _attempts.RemoveAll(static each => each.IsCompleted);
        _attempts.Add(attempt);
    }

    private async Task AttemptAsync(
        JobOccurrence occurrence, bool isCatchUp, Task lateAttempt, CancellationToken stopping)
    {
        var known = status.Problems;
        try
        {
            // A run that started late delays this one instead of causing it to be skipped.
            if (occurrence.RetryUntil - OnTime - time.GetUtcNow() is { Ticks: > 0 } patience)
            {
                await lateAttempt.WaitAsync(patience, time, stopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            var attempt = new JobAttempt(job, occurrence, runner, time, log, stopping) { IsCatchUp = isCatchUp };
            Report(occurrence, await attempt.RunAsync().ConfigureAwait(false), known);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            status.Count(new(JobOutcome.Cancelled), known);
        }
        catch (Exception error)
        {
            log.JobMissed(job.Name, occurrence.Due, error.Message);
            status.Count(new(JobOutcome.Missed), known);
        }
    }

    private void Report(JobOccurrence occurrence, JobResult result, int known)
    {
        switch (result.Outcome)
        {
            case JobOutcome.Missed when result.MayHaveRun:
                log.JobNotCaughtUp(job.Name, occurrence.Due);
                return;
            case JobOutcome.Missed when _startedAt > occurrence.Latest:
                // The lock service allows only short claims, and any claim from before startup has expired.
                return;
            case JobOutcome.Missed:
                log.JobMissed(
                    job.Name,
                    occurrence.Due,
                    result.Cause ?? $"It is more than {OptionRanges.Show(occurrence.MisfireThreshold)} late "
                        + "(MisfireThreshold), and no instance has recorded its end.");
                break;
            case JobOutcome.Cancelled:
                log.JobCancelled(job.Name, occurrence.Due);
                break;
            case JobOutcome.Interrupted:
                log.JobInterrupted(job.Name, occurrence.Due);
                break;
        }

        lock (_gate)
        {
            _lastRun = result.Run is null ? _lastRun : occurrence.Due;
        }

        status.Count(result, known);
    }
}
