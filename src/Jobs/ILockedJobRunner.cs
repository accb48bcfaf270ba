namespace LockActors.Jobs;

/// <summary>Starts a job outside its schedule. <c>AddLockedJob</c> registers it.</summary>
public interface ILockedJobRunner
{
    /// <summary>Runs a job now in this instance and waits for it to finish, unless it is already running in any
    /// instance. An occurrence that becomes due in the meantime is skipped. The job's exceptions are
    /// rethrown.</summary>
    /// <param name="key">The key with which the job was added. Its schedule may be disabled.</param>
    /// <param name="cancellationToken">Cancels the run. Losing the lock or stopping the host cancels it too.</param>
    /// <returns>False if another run holds the job's lock.</returns>
    /// <exception cref="ArgumentException">No job has the key.</exception>
    /// <exception cref="LockUnavailableException">The lock service did not answer; the job did not run.</exception>
    /// <exception cref="LockLostException">The lock was lost during the run.</exception>
    Task<bool> TryRunAsync(LockKey key, CancellationToken cancellationToken = default);
}
