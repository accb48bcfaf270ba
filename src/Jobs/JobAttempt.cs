using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

/// <summary>This instance's attempt at one occurrence: it runs it, finds that another instance has run it, or reports
/// why neither happened.</summary>
/// <remarks>Instances take the occurrence's turn lock one at a time, so each waits until the previous one has finished
/// or crashed. An occurrence that is then open but not done was interrupted. A claim without the open marker comes from
/// an instance that does not record completion.</remarks>
/// <param name="stopping">Cancelled when the host begins to stop; no run starts after that.</param>
internal sealed class JobAttempt(
    JobDefinition job,
    JobOccurrence occurrence,
    JobRunner runner,
    TimeProvider time,
    ILogger log,
    CancellationToken stopping)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private static readonly JobResult Overtaken =
        new(JobOutcome.Missed) { Cause = "A later occurrence has been claimed already." };

    /// <summary>Makes retries re-entrant, so that a grant whose reply was lost is not mistaken for another
    /// instance's.</summary>
    private readonly ReentrancyScope _scope = ReentrancyScope.New();

    private bool _hasWaited;
    private bool _hasWarned;

    /// <summary>Whether the occurrence was due before this instance started.</summary>
    public bool IsCatchUp { get; init; }

    private JobLocks Locks => runner.Locks;

    private bool IsLate => time.GetUtcNow() > occurrence.Latest;

    /// <exception cref="LockException">The lock service did not answer in time, or rejects the job's locks.</exception>
    /// <exception cref="OperationCanceledException">The host is stopping; the occurrence is left to other
    /// instances.</exception>
    public async Task<JobResult> RunAsync()
    {
        if (runner.IsRunning)
        {
            return Skip();
        }

        if (await WaitForTurnAsync().ConfigureAwait(false) is not { } turn)
        {
            return new(JobOutcome.Elsewhere);
        }

        await using (turn.ConfigureAwait(false))
        {
            var open = await MarkAsync(occurrence.OpenKey).ConfigureAwait(false);
            try
            {
                var result = await DecideAsync(turn, open).ConfigureAwait(false);
                if (result.Outcome is JobOutcome.Elsewhere or JobOutcome.Missed)
                {
                    await GiveBackAsync(open).ConfigureAwait(false);
                }

                return result;
            }
            finally
            {
                // The marker is kept after a failure too, because a claim may have been left behind.
                await RetainAsync(open).ConfigureAwait(false);
            }
        }
    }

    private static Task GiveBackAsync(ILockHandle? marker) =>
        marker is null ? Task.CompletedTask : LockHandle.GiveBackAsync(marker).AsTask();

    /// <summary>Disposes a marker's handle. The marker stays held for its
    /// <see cref="AcquireOptions.MinHold"/>.</summary>
    private static Task RetainAsync(ILockHandle? marker) => ReleaseAsync(marker);

    private static Task ReleaseAsync(ILockHandle? handle) => handle?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <summary>Acquires the turn lock. It queues during a short run, and polls during a long one, because a long-held
    /// lock with waiters is reported as stuck.</summary>
    /// <returns>Null if the occurrence was completed in the meantime.</returns>
    private async Task<ILockHandle?> WaitForTurnAsync()
    {
        var turn = await TryAsync(waits: false).ConfigureAwait(false);
        _hasWaited = turn is null;
        turn ??= await TryAsync(waits: true).ConfigureAwait(false);
        while (turn is null)
        {
            await Task.Delay(Locks.PollIntervalOf(occurrence), time, stopping).ConfigureAwait(false);
            try
            {
                if (Locks.CanRead && await IsDoneAsync().ConfigureAwait(false))
                {
                    return null;
                }

                turn = await TryAsync(waits: false).ConfigureAwait(false);
            }
            catch (LockUnavailableException)
            {
                // The run may outlast a short outage. The health check reports the outage itself.
            }
        }

        return turn;

        Task<ILockHandle?> TryAsync(bool waits) =>
            RetryAsync(() => Locks.TryHoldAsync(occurrence.TurnKey, occurrence, _scope, waits, stopping));
    }

    /// <param name="turn">The turn lock.</param>
    /// <param name="open">The open marker; null if another instance has set it.</param>
    private async Task<JobResult> DecideAsync(ILockHandle turn, ILockHandle? open)
    {
        // After a long run, only the done marker is left.
        var isResumed = open is null;
        if ((isResumed || _hasWaited || IsLate) && await IsDoneAsync().ConfigureAwait(false))
        {
            return new(JobOutcome.Elsewhere);
        }

        var claim = await MarkAsync(occurrence.ClaimKey).ConfigureAwait(false);
        if (claim is null && !(isResumed && job.Options.RerunIfInterrupted))
        {
            return new(isResumed ? JobOutcome.Interrupted : JobOutcome.Elsewhere);
        }

        try
        {
            // Check the time after the grant: the process may have been paused until another instance's claim expired.
            if (IsLate)
            {
                return new(isResumed ? JobOutcome.Interrupted : JobOutcome.Missed);
            }

            if (IsCatchUp && claim is not null && !await IsStoreOlderThanOccurrenceAsync().ConfigureAwait(false))
            {
                return new(JobOutcome.Missed) { MayHaveRun = true };
            }

            if (await IsOvertakenAsync().ConfigureAwait(false))
            {
                return Overtaken;
            }

            return await TryRunAsync(turn, open, claim).ConfigureAwait(false);
        }
        finally
        {
            // This does nothing to a claim that was kept.
            await GiveBackAsync(claim).ConfigureAwait(false);
        }
    }

    private async Task<JobResult> TryRunAsync(ILockHandle turn, ILockHandle? open, ILockHandle? claim)
    {
        // The crashed instance's lease on the job's lock may not have expired yet.
        var handle = await RetryAsync(() => Locks.TryHoldAsync(
            job.Key, occurrence, _scope, waits: open is null, open is null ? stopping : default)).ConfigureAwait(false);
        try
        {
            stopping.ThrowIfCancellationRequested();
            if ((claim is null || !turn.IsHeld) && await IsDoneAsync().ConfigureAwait(false))
            {
                // One of two instances had only lost its turn lock, and the other has finished in the meantime.
                return new(JobOutcome.Elsewhere);
            }

            if (handle is not null && await IsOvertakenAsync().ConfigureAwait(false))
            {
                return Overtaken;
            }

            if (handle is { IsHeld: false })
            {
                // The process was paused, and another instance may have taken over.
                throw new LockLostException(job.Key, EndReason.Expired);
            }

            if (handle is not null && claim is null)
            {
                log.JobReruns(job.Name, occurrence.Due);
            }

            var kept = Task.WhenAll(RetainAsync(open), RetainAsync(claim));
            var result = handle is null
                ? Skip()
                : await runner.RunAsync(new JobRun(handle, occurrence.Due)).ConfigureAwait(false);
            await kept.ConfigureAwait(false);
            if (result.Outcome != JobOutcome.Cancelled && !(result.WasCancelled && job.Options.RerunIfInterrupted))
            {
                await RecordEndAsync().ConfigureAwait(false);
            }

            return result;
        }
        finally
        {
            await ReleaseAsync(handle).ConfigureAwait(false);
        }
    }

    /// <summary>Whether a later occurrence has been claimed. Running after it would get a higher fencing token, and
    /// could overwrite its results. This is also checked before acquiring the job's lock, so that the later occurrence
    /// does not find it held.</summary>
    private async Task<bool> IsOvertakenAsync()
    {
        for (var later = new JobOccurrence(job, occurrence.Next);
            Locks.CanRead && later.Due <= time.GetUtcNow();
            later = new JobOccurrence(job, later.Next))
        {
            if (await Locks.IsMarkedAsync(later.ClaimKey).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the store has kept its data since the due time. Only then does a free claim show that the
    /// occurrence has not run. The age is read after the claim was granted, so that it covers a loss until
    /// then.</summary>
    private async Task<bool> IsStoreOlderThanOccurrenceAsync() =>
        Locks.Service?.Find<ILeaseDurabilityInfo>() is { } service
        && await RetryAsync(() => service.ReadStoreAgeAsync(stopping).AsTask()).ConfigureAwait(false)
            >= time.GetUtcNow() - occurrence.Due;

    /// <summary>Logs the skip here, because other instances log nothing once completion is recorded.</summary>
    private JobResult Skip()
    {
        log.JobSkipped(job.Name, occurrence.Due, job.Key);
        return new(JobOutcome.Skipped);
    }

    private async Task RecordEndAsync()
    {
        try
        {
            var until = time.GetUtcNow() + Locks.RunTtlOf(occurrence);
            var done = await RetryAsync(() => Locks.TryMarkAsync(occurrence.DoneKey, occurrence, _scope), until)
                .ConfigureAwait(false);
            await RetainAsync(done).ConfigureAwait(false);
        }
        catch (Exception error) when (error is LockException or OperationCanceledException or ObjectDisposedException)
        {
            log.JobEndNotRecorded(job.Name, occurrence.Due, error.Message);
        }
    }

    /// <summary>Sets a marker. The call is not cancelled when the host stops, or the next instance could see a marker
    /// that is being undone.</summary>
    private Task<ILockHandle?> MarkAsync(LockKey key) => RetryAsync(() =>
    {
        stopping.ThrowIfCancellationRequested();
        return Locks.TryMarkAsync(key, occurrence, _scope);
    });

    private Task<bool> IsDoneAsync() => RetryAsync(() => Locks.IsMarkedAsync(occurrence.DoneKey));

    /// <summary>Retries a call until its outcome is definite, by default until
    /// <see cref="JobOccurrence.RetryUntil"/>.</summary>
    private async Task<T> RetryAsync<T>(Func<Task<T>> ask, DateTimeOffset? until = null)
    {
        while (true)
        {
            try
            {
                return await ask().ConfigureAwait(false);
            }
            catch (LockException error) when (
                error is LockUnavailableException or LockRejectedException { Violation.MayPass: true }
                && time.GetUtcNow() + RetryPause < (until ?? occurrence.RetryUntil))
            {
                if (until is null && !_hasWarned)
                {
                    _hasWarned = true;
                    log.JobRetries(job.Name, occurrence.Due, error.Message);
                }

                await Task.Delay(RetryPause, time, stopping).ConfigureAwait(false);
            }
        }
    }
}
