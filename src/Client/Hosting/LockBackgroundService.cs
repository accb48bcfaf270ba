using LockActors.Client;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Hosting;

/// <summary>A hosted service that runs only while it holds a lock, so that one instance of an application is active at
/// a time. If the lock is lost, its work is cancelled and it waits for the lock again.</summary>
/// <remarks>If the host is about to stop the Orleans client or silo that the release needs, the service is stopped
/// first, unless it has <see cref="KeepsStopOrder"/>, or another service of the application is registered between the
/// two.</remarks>
/// <param name="client">The lock client.</param>
/// <param name="key">The lock key.</param>
/// <param name="options">The acquire options. Their wait is ignored: the service waits until the lock is granted.
/// Default: the client's options.</param>
/// <param name="time">The time provider for the delay between attempts. Default: the system's.</param>
public abstract class LockBackgroundService(
    ILockClient client, LockKey key, AcquireOptions? options = null, TimeProvider? time = null)
    : BackgroundService, IHostedService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>A wait is logged only after this time, so that acquiring a free lock logs nothing.</summary>
    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(1);

    private readonly ILockClient _client = client ?? throw new ArgumentNullException(nameof(client));
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly ILogger _log = client.Find<LockClient>()?.Log ?? NullLogger.Instance;
    private readonly AcquireOptions _options = (options ?? new()) with
    {
        Wait = Timeout.InfiniteTimeSpan,
        LossPolicy = LossPolicy.Cancel,
    };

    /// <summary>Null unless the host's call to stop passes through this class, which must not make a second one.
    /// </summary>
    private EarlyStop? _earlyStop;

    /// <summary>Whether the service stops only when the host reaches it, even if Orleans has stopped by then. Override
    /// it if the service must outlast the grains. Its lock then stays held until the lease expires. Default: false.
    /// </summary>
    protected virtual bool KeepsStopOrder => false;

    /// <summary>Whether the service may be stopped before the host reaches it.</summary>
    internal bool MayStopEarly => !KeepsStopOrder && _earlyStop is not null;

    Task IHostedService.StartAsync(CancellationToken cancellationToken)
    {
        // A derived class may implement the interface again.
        Func<CancellationToken, Task> hostsCall = ((IHostedService)this).StopAsync;
        _earlyStop = hostsCall.Method.DeclaringType == typeof(LockBackgroundService) ? new(StopAsync) : null;
        return StartAsync(cancellationToken);
    }

    Task IHostedService.StopAsync(CancellationToken cancellationToken) =>
        _earlyStop?.StopForHostAsync(cancellationToken) ?? StopAsync(cancellationToken);

    /// <summary>Stops a service that <see cref="MayStopEarly"/> before the host does.</summary>
    internal Task StopEarlyAsync(CancellationToken cancellationToken) => _earlyStop!.StopAsync(cancellationToken);

    /// <summary>Does the service's work while the lock is held. If it returns while the lock is held, the service is
    /// finished and another instance gets the lock. An exception reaches the host, as with any
    /// <see cref="BackgroundService"/>, unless the lock was lost; then the service waits for the lock again.</summary>
    /// <param name="handle">The lock handle, with its fencing token.</param>
    /// <param name="cancellationToken">Cancelled when the lock is lost or the host stops.</param>
    protected abstract Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var running = RunningWork.RegisterService(_client, stoppingToken);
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
                // Not every library throws OperationCanceledException when cancelled, and a real fault will recur on
                // the next run.
                return false;
            }
            catch (LockLostException error) when (error.Key == key)
            {
                // A fencing check can detect the loss before this process's clock does.
            }
        }

        await Task.Delay(RetryPause, _time, stoppingToken).ConfigureAwait(false);
        return false;
    }

    /// <summary>Waits for the lock, retrying through outages, and logs the wait once.</summary>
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
