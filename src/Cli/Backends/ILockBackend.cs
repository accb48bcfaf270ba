using LockActors.Monitoring;

namespace LockActors.Cli.Backends;

/// <summary>Where a command finds its locks: on a lock server, or directly in a lease store.</summary>
internal interface ILockBackend : IAsyncDisposable
{
    /// <summary>Its address or path, for messages. It contains no password.</summary>
    string Name { get; }

    ILockService Service { get; }

    /// <summary>Checks that the backend answers, before a lock is requested. If it does not, the command ends at once,
    /// unless the command line says how long to wait.</summary>
    /// <param name="isAsked">Whether the command line sets the wait.</param>
    /// <returns>The remaining wait.</returns>
    /// <exception cref="LockUnavailableException">The backend is unreachable, and the command should end.</exception>
    Task<TimeSpan> ConnectAsync(TimeSpan wait, bool isAsked, CancellationToken cancellationToken);

    /// <summary>Creates a monitor for one wait.</summary>
    IWaitDiagnoser CreateDiagnoser();

    ValueTask<LockSnapshot> GetAsync(LockKey key);

    ValueTask<LockPage> ListAsync(LockQuery query);

    ValueTask<RevokeOutcome> RevokeAsync(LockKey key, FencingToken? token, RevokeNote note);
}
