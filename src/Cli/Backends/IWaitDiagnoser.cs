namespace LockActors.Cli.Backends;

/// <summary>Finds out why a request for a lock is still waiting.</summary>
internal interface IWaitDiagnoser : IDisposable
{
    /// <summary>The lock, or null if it cannot be read, and whether the lease store may be the cause of the wait.
    /// </summary>
    Task<(LockSnapshot? Found, bool SuspectsStore)> ReadAsync(LockKey key, CancellationToken cancellationToken);

    /// <summary>Why no lock can be granted now; null if one can. This tries a write in the store.</summary>
    Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken);
}
