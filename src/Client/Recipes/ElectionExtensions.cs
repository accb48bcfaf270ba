namespace LockActors.Client;

/// <summary>Leader election among processes: the process that holds a lock is the leader.</summary>
public static class ElectionExtensions
{
    /// <summary>Joins a leader election until the result is disposed. It tries once now, and continues in the
    /// background. The callbacks start on the caller's task scheduler or synchronization context, and on the thread
    /// pool if a context does not start them within 3 s.</summary>
    /// <param name="client">The lock client.</param>
    /// <param name="key">The lock that the leader holds.</param>
    /// <param name="gained">The leader's work. It receives the lock handle, with the fencing token of this term, and a
    /// cancellation token that fires when leadership is lost or resigned. If it returns, the process remains leader. If
    /// it throws, the process resigns and tries again after a delay.</param>
    /// <param name="lost">Called after leadership was lost or resigned and the work has ended. Default: null.</param>
    /// <param name="options">The election options. Default: the defaults of <see cref="ElectionOptions"/>.</param>
    /// <param name="cancellationToken">Resigns, and ends the election.</param>
    /// <returns>The election, once the first attempt has completed; dispose it to resign.</returns>
    /// <exception cref="LockRejectedException">The options violate a limit of the service.</exception>
    /// <exception cref="ArgumentException"><see cref="ElectionOptions.RetryPause"/> is not positive.</exception>
    public static async ValueTask<LeaderElection> ElectLeaderAsync(
        this ILockClient client,
        LockKey key,
        Func<ILockHandle, CancellationToken, Task> gained,
        Func<Task>? lost = null,
        ElectionOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(gained);
        options ??= new ElectionOptions();
        if (options.RetryPause <= TimeSpan.Zero)
        {
            throw new ArgumentException(
                $"RetryPause is {options.RetryPause}; it must be more than zero.", nameof(options));
        }

        var election = new LeaderElection(client, key, gained, lost, options, cancellationToken);
        await election.StartAsync().ConfigureAwait(false);
        return election;
    }
}
