namespace LockActors.Jobs;

/// <summary>Starts a job outside its schedule. <c>AddLockedJob</c> registers it.</summary>
public interface ILockedJobRunner
{
    /// <summary>Runs a job now in this instance, unless it is running in any instance, and waits for its end. An
    /// occurrence that becomes due meanwhile is skipped. Throws what the job throws.</summary>
    /// <param name="key">The key with which the job was added. Its schedule may be disabled.</param>
    /// <param name="cancellationToken">Cancels the run, as the loss of its lock and the stop of the host do.</param>
    /// <returns>False if another run holds the job's lock.</returns>
    /// <exception cref="ArgumentException">No job has the key.</exception>
    /// <exception cref="LockUnavailableException">The lock service did not answer; the job did not run.</exception>
    /// <exception cref="LockLostException">The lock was lost during the run.</exception>
    Task<bool> TryRunAsync(LockKey key, CancellationToken cancellationToken = default);
}
