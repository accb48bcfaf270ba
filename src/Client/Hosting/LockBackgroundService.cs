using LockActors.Client;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Hosting;

/// <summary>A hosted service that works while it holds a lock, so that of all instances of an application one works at
/// a time. When the lock is lost its work is cancelled, and it waits for its turn again.</summary>
/// <param name="client">Takes the lock.</param>
/// <param name="key">The lock.</param>
/// <param name="options">How to take it. The wait does not count: it lasts until the lock is granted. Default: as the
/// client takes locks.</param>
/// <param name="time">The clock of the pause between attempts. Default: the system's.</param>
public abstract class LockBackgroundService(
    ILockClient client, LockKey key, AcquireOptions? options = null, TimeProvider? time = null) : BackgroundService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>A lock that is free is granted sooner.</summary>
    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(1);

    private readonly ILockClient _client = client ?? throw new ArgumentNullException(nameof(client));
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly ILogger _log = (client as LockClient)?.Log ?? NullLogger.Instance;
    private readonly AcquireOptions _options = (options ?? new()) with
    {
        Wait = Timeout.InfiniteTimeSpan,
        LossPolicy = LossPolicy.Cancel,
    };

    /// <summary>Works under the lock. When it returns while the lock is held, the service is done, and another instance
    /// gets its turn. What it throws is for the host, as with every <see cref="BackgroundService"/>, unless the lock is
    /// lost: then the service waits for its turn again.</summary>
    /// <param name="handle">The lock, with its fencing token.</param>
    /// <param name="cancellationToken">Cancelled when the lock is lost and when the host stops.</param>
    protected abstract Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!await TryFinishAsync(stoppingToken).ConfigureAwait(false))
        {
            stoppingToken.ThrowIfCancellationRequested();
        }
    }

    /// <returns>False when the lock was lost before the work was done.</returns>
    private async Task<bool> TryFinishAsync(CancellationToken stoppingToken)
    {
        var handle = await AcquireAsync(stoppingToken).ConfigureAwait(false);
        AmbientLocks.Note(handle);
        await using (handle.ConfigureAwait(false))
        {
            var lost = handle.LostToken;
            using var either = CancellationTokenSource.CreateLinkedTokenSource(lost, stoppingToken);
            try
            {
                await ExecuteAsync(handle, either.Token).ConfigureAwait(false);
                return !lost.IsCancellationRequested;
            }
            catch (Exception) when (lost.IsCancellationRequested)
            {
                // Not every library answers a cancellation by an OperationCanceledException, and a fault of the work
                // comes again in the next turn.
                return false;
            }
            catch (LockLostException error) when (error.Key == key)
            {
                // A fence may know of the loss before this process's clock does.
            }
        }

        await Task.Delay(RetryPause, _time, stoppingToken).ConfigureAwait(false);
        return false;
    }

    /// <summary>Waits for the lock, however often it cannot be asked for, and logs the wait once.</summary>
    private async Task<ILockHandle> AcquireAsync(CancellationToken stoppingToken)
    {
        using var notice = _time.CreateTimer(
            _ => _log.ServiceWaits(key), null, QuietWait, Timeout.InfiniteTimeSpan);
        while (true)
        {
            try
            {
                return await _client.AcquireAsync(key, _options, stoppingToken).ConfigureAwait(false);
            }
            catch (LockUnavailableException)
            {
                await Task.Delay(RetryPause, _time, stoppingToken).ConfigureAwait(false);
            }
        }
    }
}
