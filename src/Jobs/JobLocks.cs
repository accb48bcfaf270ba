using System.Globalization;
using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

/// <summary>Decides which instance runs a job, with two locks. <c>KEY@TIME</c> says that a time is taken, and outlasts
/// the run and its process. <c>KEY</c> is held during the run, so that runs do not overlap and their tokens
/// rise.</summary>
/// <remarks>The first lock lasts MinHold, and counts only if it was granted within the first half of that by the own
/// clock. So a second instance can run it only if its clock is behind by more than the other half.</remarks>
internal sealed class JobLocks(JobDefinition job, ILockClient client, TimeProvider time, ILogger log)
{
    public static readonly int LongestKey = LockKey.MaxLength - SuffixOf(default).Length;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestUsualHold = TimeSpan.FromSeconds(30);

    /// <summary>Whatever the client's defaults are.</summary>
    private static readonly AcquireOptions Alone = new()
    {
        Mode = LockMode.Exclusive,
        Renewal = Renewal.Auto,
        LossPolicy = LossPolicy.Cancel,
        MinHold = TimeSpan.Zero,
        KeepIdle = TimeSpan.Zero,
    };

    /// <summary>Throws now what would otherwise be refused at the job's first time, perhaps at night.</summary>
    public async Task CheckAsync(CancellationToken stop)
    {
        var options = job.Options.MinHold is { } hold ? Alone with { MinHold = hold } : Alone;
        if (await client.TryAcquireAsync($"{job.Key.Value}@start", options, stop).ConfigureAwait(false) is { } handle)
        {
            await LockHandle.GiveBackAsync(handle).ConfigureAwait(false);
        }
    }

    /// <summary>The lock to run under, or why there is none.</summary>
    /// <exception cref="TimeoutException">It is too late for this time.</exception>
    public async Task<(ILockHandle? Handle, JobOutcome Otherwise)> TakeAsync(DateTimeOffset due, CancellationToken stop)
    {
        var gap = job.Schedule.After(due) - due;
        var hold = job.Options.MinHold
            ?? TimeSpan.FromTicks(Math.Clamp(gap.Ticks, ShortestUsualHold.Ticks, LockLimits.Default.MaxTtl.Ticks));
        while (true)
        {
            try
            {
                return await TakeAsync(due, hold, stop).ConfigureAwait(false);
            }
            catch (LockRejectedException error) when (error.Key != job.Key && error.Violation.Field == "ttlMs"
                && job.Options.MinHold is null && hold / 2 >= LockedJobOptions.LeastMinHold)
            {
                hold /= 2;
            }
        }
    }

    private static string SuffixOf(DateTimeOffset due) =>
        string.Create(CultureInfo.InvariantCulture, $"@{due.UtcDateTime:s}Z");

    private async Task<(ILockHandle?, JobOutcome)> TakeAsync(DateTimeOffset due, TimeSpan hold, CancellationToken stop)
    {
        var latest = due + (hold / 2);
        var ofTime = Alone with { Ttl = hold, MinHold = hold };
        if (await AskAsync(job.Key.Value + SuffixOf(due), ofTime, due, latest, stop).ConfigureAwait(false)
            is not { } taken)
        {
            return (null, JobOutcome.Elsewhere);
        }

        await using (taken.ConfigureAwait(false))
        {
            try
            {
                // After the grant: the process may have stood still until another instance's lease was over.
                if (time.GetUtcNow() > latest)
                {
                    throw new TimeoutException($"It is more than {Ranges.Show(hold / 2)} late (half of MinHold).");
                }

                var ofRun = Alone with { MaxHold = job.Options.MaxHold };
                return (await AskAsync(job.Key, ofRun, due, latest, stop).ConfigureAwait(false), JobOutcome.Skipped);
            }
            catch
            {
                await LockHandle.GiveBackAsync(taken).ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Asks until the answer is certain, it is too late, or the next time has come.</summary>
    private async Task<ILockHandle?> AskAsync(
        LockKey key, AcquireOptions options, DateTimeOffset due, DateTimeOffset latest, CancellationToken stop)
    {
        // A grant whose answer got lost must not pass for another instance's.
        options = options with { ReentrancyScope = ReentrancyScope.New() };
        var next = job.Schedule.After(due);
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return await client.TryAcquireAsync(key, options, stop).ConfigureAwait(false);
            }
            catch (LockException error) when (
                error is LockUnavailableException or LockRejectedException { Violation.MayPass: true }
                && time.GetUtcNow() + RetryPause < (next < latest ? next : latest))
            {
                if (isFirst)
                {
                    log.JobRetries(job.Name, due, error.Message);
                }

                await Task.Delay(RetryPause, time, stop).ConfigureAwait(false);
            }
        }
    }
}
