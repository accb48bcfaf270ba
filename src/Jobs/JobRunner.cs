using System.Runtime.ExceptionServices;
using LockActors.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

/// <summary>Runs one job under its lock, for its schedule or on request.</summary>
internal sealed class JobRunner(
    JobDefinition job,
    JobLocks locks,
    JobHealthAndMetrics status,
    IServiceScopeFactory scopes,
    TimeProvider time,
    ILogger<JobService> log) : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _transportStopping = new();
    private int _running;

    public JobLocks Locks => locks;

    /// <summary>Whether the job runs in this process, even if it has lost its lock.</summary>
    public bool IsRunning => Volatile.Read(ref _running) > 0;

    /// <summary>Cancels the current run and all later ones.</summary>
    public void Dispose() => _ = _stopping.CancelAsync();

    /// <summary>Until the result is disposed of, a transport that stops cancels the scheduled runs and waits.</summary>
    public IDisposable? DelayTransportStop() => RunningWork.Register(locks.Client, OnTransportStopping);

    /// <summary>Runs an occurrence of the job. It never throws: the result contains the job's exception.</summary>
    public Task<JobResult> RunAsync(JobRun run) => RunAsync(run, _transportStopping.Token, CancellationToken.None);

    private void OnTransportStopping() => _ = _transportStopping.CancelAsync();

    private async Task<JobResult> RunAsync(JobRun run, CancellationToken transportStopping, CancellationToken caller)
    {
        var begunAt = time.GetUtcNow();
        var begun = time.GetTimestamp();
        var lost = run.Handle.LostToken;
        using var any =
            CancellationTokenSource.CreateLinkedTokenSource(lost, _stopping.Token, transportStopping, caller);
        Interlocked.Increment(ref _running);

        // On the thread pool, because a job may block before its first await.
        var error = await Task.Run(() => WorkAsync(run, any.Token), CancellationToken.None).ConfigureAwait(false);
        Interlocked.Decrement(ref _running);
        var wasCancelled = any.IsCancellationRequested || lost.IsCancellationRequested;
        var hasFailed = error is not null && !(error is OperationCanceledException && wasCancelled);
        if (hasFailed)
        {
            log.JobThrew(error!, job.Name, run.DueAt);
        }

        var outcome = error switch
        {
            _ when lost.IsCancellationRequested => JobOutcome.Lost,
            null => JobOutcome.Succeeded,
            _ when hasFailed => JobOutcome.Failed,
            _ => JobOutcome.Cancelled,
        };
        var duration = time.GetElapsedTime(begun);
        log.JobEnded(job.Name, run.DueAt, outcome, duration);
        return new(outcome) { Run = (begunAt, duration), WasCancelled = wasCancelled, Error = error };
    }

    /// <inheritdoc cref="ILockedJobRunner.TryRunAsync"/>
    public async Task<bool> TryRunNowAsync(CancellationToken cancellationToken)
    {
        _stopping.Token.ThrowIfCancellationRequested();
        _transportStopping.Token.ThrowIfCancellationRequested();

        // A caller that cannot cancel the run may be a service that awaits its end, and stops after the transport. The
        // transport does not wait for such a run, because it cannot know that.
        var endsWithTransport = cancellationToken.CanBeCanceled;
        using var running = RunningWork.RegisterManualRun(
            locks.Client, endsWithTransport ? OnTransportStopping : null, _stopping.Token);
        var now = time.GetUtcNow();
        var known = status.Problems;
        var next = new JobOccurrence(job, job.Schedule.After(now));
        var handle = IsRunning
            ? null
            : await locks.TryHoldAsync(job.Key, next, default, waits: false, cancellationToken).ConfigureAwait(false);
        if (handle is null)
        {
            return false;
        }

        JobResult result;
        await using (handle.ConfigureAwait(false))
        {
            var run = new JobRun(handle, TimeZoneInfo.ConvertTime(now, job.Options.TimeZone));
            var transportStopping = endsWithTransport ? _transportStopping.Token : CancellationToken.None;
            result = await RunAsync(run, transportStopping, cancellationToken).ConfigureAwait(false);
        }

        status.Count(result, known);
        if (result.Outcome == JobOutcome.Lost)
        {
            throw LockHandle.LossOf(handle, result.Error);
        }

        if (result.Error is { } error)
        {
            ExceptionDispatchInfo.Throw(error);
        }

        return true;
    }

    private async Task<Exception?> WorkAsync(JobRun run, CancellationToken cancellationToken)
    {
        AmbientLocks.Note(run.Handle);
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var work = (ILockedJob)scope.ServiceProvider.GetRequiredService(job.Type);
                await work.RunAsync(run, cancellationToken).ConfigureAwait(false);
            }

            return null;
        }
        catch (Exception error)
        {
            return error;
        }
    }
}
