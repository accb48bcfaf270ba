namespace LockActors.Jobs;

/// <summary>Work that one instance of an application does at each time of a schedule. Each run gets its services from
/// a scope of its own.</summary>
public interface ILockedJob
{
    /// <summary>Does the work. An exception is logged, and the job runs again at its next time.</summary>
    /// <param name="run">The lock, and the time at which the run was due.</param>
    /// <param name="cancellationToken">Cancelled when the lock is lost and when the host stops.</param>
    Task RunAsync(JobRun run, CancellationToken cancellationToken);
}
