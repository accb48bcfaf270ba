using LockActors.Monitoring;

namespace LockActors.Cli.Targets;

/// <summary>Where a command finds its locks: on a lock server, or directly in a lease store.</summary>
internal interface ILockTarget : IAsyncDisposable
{
    /// <summary>Its address or path, for messages. It contains no password.</summary>
    string Name { get; }

    ILockService Service { get; }

    /// <summary>Checks that the target answers, before a lock is requested. If it does not, the command ends at once,
    /// unless the command line says how long to wait.</summary>
    /// <param name="wait">How long the command waits for its lock.</param>
    /// <param name="isAsked">Whether the command line says so.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <returns>What is left of the wait.</returns>
    /// <exception cref="LockUnavailableException">The command ends.</exception>
    Task<TimeSpan> ConnectAsync(TimeSpan wait, bool isAsked, CancellationToken cancellationToken);

    /// <summary>Creates a monitor for one wait.</summary>
    IWaitMonitor CreateMonitor();

    ValueTask<LockSnapshot> GetAsync(LockKey key);

    ValueTask<LockPage> ListAsync(LockQuery query);

    ValueTask<RevokeOutcome> RevokeAsync(LockKey key, FencingToken? token, RevokeNote note);
}
