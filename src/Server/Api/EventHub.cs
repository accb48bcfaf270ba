using LockActors.Monitoring;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Api;

/// <summary>Subscribes to the monitor once for all event streams of this server. Each stream reads at its own pace; a
/// slow one misses events, but delays no other stream.</summary>
internal sealed class EventHub(
    ILockService service,
    IServiceProvider services,
    TimeProvider time,
    IOptions<LockServerOptions> options,
    ILogger<EventHub> log,
    IHostApplicationLifetime? lifetime = null) : IAsyncDisposable
{
    public const int MaxTail = 1000;

    /// <summary>How long the hub stays subscribed after the last stream has ended.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly ILockMonitor? _monitor = MonitorApi.Find(service, services);
    private readonly TimeSpan _tick = options.Value.EventHeartbeat / 2;
    private readonly CancellationToken _stopping = lifetime?.ApplicationStopping ?? CancellationToken.None;
    private readonly Lock _gate = new();

    private TaskCompletionSource _more = NewSignal();
    private TaskCompletionSource _begun = NewSignal();
    private int _streams;
    private TimeSpan _until = TimeSpan.MaxValue;
    private CancellationTokenSource? _subscription;
    private Task _loop = Task.CompletedTask;

    public bool HasMonitor => _monitor is not null;

    public EventBuffer Events { get; } = new();

    /// <summary>Completes when there may be new events or a heartbeat is due. Get it before reading, so that no signal
    /// is missed.</summary>
    public Task More => Volatile.Read(ref _more).Task;

    /// <summary>How many streams are open.</summary>
    public int Streams => Volatile.Read(ref _streams);

    /// <summary>Registers a stream; the first one starts the subscription.</summary>
    /// <returns>False if too many streams are open.</returns>
    public async Task<bool> TryBeginAsync(CancellationToken cancellationToken)
    {
        Task begun;
        lock (_gate)
        {
            if (_streams >= options.Value.MaxEventStreams)
            {
                return false;
            }

            _streams++;
            _until = TimeSpan.MaxValue;
            Listen();
            begun = _begun.Task;
        }

        try
        {
            await begun.WaitAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            End();
            throw;
        }
    }

    /// <summary>Unregisters a stream.</summary>
    public void End()
    {
        lock (_gate)
        {
            if (--_streams == 0)
            {
                _until = time.Monotonic() + IdleTimeout;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task loop;
        lock (_gate)
        {
            _subscription?.Cancel();
            loop = _loop;
        }

        await loop.ConfigureAwait(false);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Listen()
    {
        if (_subscription is not null)
        {
            return;
        }

        // All streams end when the server begins to stop, and a silo that is leaving cannot poll the cluster.
        _subscription = CancellationTokenSource.CreateLinkedTokenSource(_stopping);
        _begun = NewSignal();
        var before = _loop;
        var begun = _begun;
        var subscription = _subscription;
        _loop = BackgroundWork.Detach(
            () => Task.Run(() => RunAsync(before, begun, subscription), CancellationToken.None));
    }

    private async Task RunAsync(Task before, TaskCompletionSource begun, CancellationTokenSource subscription)
    {
        await before.ConfigureAwait(false);
        await Task.WhenAll(ReceiveAsync(begun, subscription.Token), TickAsync(subscription)).ConfigureAwait(false);
        lock (_gate)
        {
            if (_subscription == subscription)
            {
                _subscription = null;
            }
        }

        subscription.Dispose();
    }

    private async Task ReceiveAsync(TaskCompletionSource begun, CancellationToken subscription)
    {
        while (!subscription.IsCancellationRequested)
        {
            try
            {
                await foreach (var batch in _monitor!.EventsAsync(Events.Position, subscription).ConfigureAwait(false))
                {
                    Events.Add(batch);
                    begun.TrySetResult();
                    Pulse();
                }
            }
            catch (Exception error)
            {
                if (!subscription.IsCancellationRequested)
                {
                    log.EventsFail(error);
                    await Task.Delay(RetryPause, time, subscription)
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
    }

    /// <summary>Wakes all streams periodically, so that none needs its own timer. Ends the subscription when there has
    /// been no reader for a while.</summary>
    private async Task TickAsync(CancellationTokenSource subscription)
    {
        using var timer = new PeriodicTimer(_tick, time);
        try
        {
            while (await timer.WaitForNextTickAsync(subscription.Token).ConfigureAwait(false))
            {
                Pulse();
                lock (_gate)
                {
                    if (_streams == 0 && time.Monotonic() >= _until)
                    {
                        _subscription = null;
                        subscription.Cancel();
                    }
                }
            }
        }
        catch (OperationCanceledException)
        {
            // There are no readers, or the server is stopping.
        }
    }

    private void Pulse() => Interlocked.Exchange(ref _more, NewSignal()).TrySetResult();
}
