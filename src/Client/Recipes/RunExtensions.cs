namespace LockActors.Client;

/// <summary>Runs work under a lock. The work starts on the caller's task scheduler or synchronization context, so it
/// may use the state of a grain. If a synchronization context does not start it within 3 s, the thread pool
/// does.</summary>
public static class RunExtensions
{
    /// <summary>Acquires a lock, runs the work and releases the lock.</summary>
    /// <param name="client">The lock client.</param>
    /// <param name="key">The lock key.</param>
    /// <param name="body">The work. Its token is cancelled when the lock is lost and when the caller cancels.</param>
    /// <param name="options">The acquire options. Default: the client's
    /// <see cref="LockClientOptions.Acquire"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the lock, and the work.</param>
    /// <exception cref="LockTimeoutException">The lock was not acquired in time; the work did not begin.</exception>
    /// <exception cref="LockUnavailableException">The outcome of the acquire is unknown; the work did not
    /// begin.</exception>
    /// <exception cref="LockLostException">The work was cancelled because the lock was lost.</exception>
    public static Task RunAsync(
        this ILockClient client,
        LockKey key,
        Func<ILockHandle, CancellationToken, Task> body,
        AcquireOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(body);
        return client.RunAsync(
            key,
            async (handle, token) =>
            {
                await body(handle, token).ConfigureAwait(false);
                return true;
            },
            options,
            cancellationToken);
    }

    /// <summary>Acquires a lock, runs the work, releases the lock and returns the work's result.</summary>
    /// <typeparam name="TResult">The type of the work's result.</typeparam>
    /// <param name="client">The lock client.</param>
    /// <param name="key">The lock key.</param>
    /// <param name="body">The work. Its token is cancelled when the lock is lost and when the caller cancels.</param>
    /// <param name="options">The acquire options. Default: the client's
    /// <see cref="LockClientOptions.Acquire"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the lock, and the work.</param>
    /// <exception cref="LockTimeoutException">The lock was not acquired in time; the work did not begin.</exception>
    /// <exception cref="LockUnavailableException">The outcome of the acquire is unknown; the work did not
    /// begin.</exception>
    /// <exception cref="LockLostException">The work was cancelled because the lock was lost.</exception>
    public static async Task<TResult> RunAsync<TResult>(
        this ILockClient client,
        LockKey key,
        Func<ILockHandle, CancellationToken, Task<TResult>> body,
        AcquireOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(body);
        var isInGrain = client.CurrentActivation() is not null;
        if (isInGrain)
        {
            // The lock lasts as long as the work, which a grain may have started without awaiting it.
            options = (options ?? new()) with { OutlivesActivation = true };
        }

        using var running = cancellationToken.CanBeCanceled && !isInGrain
            ? RunningWork.Register(client, stop: null, cancellationToken)
            : null;
        var caller = new CallerScheduler(client.Find<LockClient>()?.Log);
        var handle = await client.AcquireAsync(key, options, cancellationToken).ConfigureAwait(false);
        await using (handle.ConfigureAwait(false))
        {
            var lost = handle.LostToken;
            using var either = CancellationTokenSource.CreateLinkedTokenSource(lost, cancellationToken);
            try
            {
                return await caller.RunAsync(() => body(handle, either.Token)).ConfigureAwait(false);
            }
            catch (OperationCanceledException error)
                when (lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                throw LockHandle.LossOf(handle, error);
            }
        }
    }
}
