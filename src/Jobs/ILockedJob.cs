namespace LockActors.Jobs;

/// <summary>A scheduled job whose occurrences each run on one instance of an application. Each run has its own
/// dependency injection scope.</summary>
public interface ILockedJob
{
    /// <summary>Runs the job once. An exception is logged, and the job runs again at its next occurrence.</summary>
    /// <param name="run">The lock handle and the scheduled time of this run.</param>
    /// <param name="cancellationToken">Cancelled when the lock is lost or the host stops.</param>
    Task RunAsync(JobRun run, CancellationToken cancellationToken);
}
