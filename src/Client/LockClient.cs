using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Client;

/// <summary>The lock client over any <see cref="ILockService"/>.</summary>
public sealed partial class LockClient : ILockClient, IDisposable, IAsyncDisposable
{
    private readonly ILockService _service;
    private readonly LockClientOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly ClientRuntime _runtime;
    private readonly LocalQueues _queues = new();

    /// <summary>The default time to live where the service grants less than the usual one; otherwise null.</summary>
    private readonly AcquireOptions? _shorterTtl;

    /// <summary>Makes a client.</summary>
    /// <param name="service">The lock service, in process or by a transport. It stays the caller's.</param>
    /// <param name="options">How the client works. Default: <see cref="LockClientOptions"/> as it comes.</param>
    /// <param name="time">The clocks. Default: the system's. The service's transport must use the same.</param>
    /// <param name="log">Where lost locks and failed renewals are logged. Default: nowhere.</param>
    /// <exception cref="ArgumentException">An option is out of its range; the message names both.</exception>
    public LockClient(
        ILockService service,
        LockClientOptions? options = null,
        TimeProvider? time = null,
        ILogger<LockClient>? log = null)
    {
        ArgumentNullException.ThrowIfNull(service);
        _service = service;
        _options = options ?? new LockClientOptions();
        _options.Validate();
        _time = time ?? TimeProvider.System;
        _log = log ?? NullLogger<LockClient>.Instance;
        _runtime = new ClientRuntime(service, _options, _time, _log);
        if (service is ISharesLeaseStore { MaxTtl: var maxTtl } && maxTtl < LockRequest.DefaultTtl)
        {
            _shorterTtl = new AcquireOptions { Ttl = maxTtl };
        }
    }

    /// <summary>What else ends with the client, in this order. Default: nothing.</summary>
    internal IAsyncDisposable[] Owned { get; init; } = [];

    internal ILockService Service => _service;

    internal TimeProvider Time => _time;

    internal ILogger Log => _log;

    internal AcquireOptions Defaults =>
        _shorterTtl is null ? _options.Acquire : _options.Acquire.Over(_shorterTtl);

    /// <inheritdoc/>
    public ValueTask<ILockHandle> AcquireAsync(
        LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default)
    {
        options = (options?.Over(Defaults) ?? Defaults).ForCallerOf(this);
        return AcquireAsync(key, options, AmbientLocks.Enter(options, key), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<ILockHandle?> TryAcquireAsync(
        LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default)
    {
        options = AcquireOptions.ToTry(options, Defaults).ForCallerOf(this);
        return TryAcquireAsync(key, options, AmbientLocks.Enter(options, key), cancellationToken);
    }

    /// <summary>The exception for a wait that ended without the lock.</summary>
    internal async ValueTask<LockTimeoutException> ExplainAsync(LockKey key, TimeSpan waited, AmbientLocks flow) =>
        flow.Deadlock is { } cycle
            ? new LockDeadlockException(key, waited, cycle)
            : await LockTimeoutException.ExplainAsync(_service, key, waited, _time, flow.AdviceFor(key))
                .ConfigureAwait(false);

    /// <summary>Stops renewing, and ends every wait with <see cref="ObjectDisposedException"/>. Locks that are still
    /// held run out by themselves, and their holders are told; release them first.</summary>
    public void Dispose()
    {
        BackgroundWork.Watch(End(), _log.BackgroundWorkFailed);
        BackgroundWork.Run(EndOwnedAsync, _log.BackgroundWorkFailed);
    }

    /// <summary>Does the same, and waits until a lock service that the client made for itself has given back what was
    /// released.</summary>
    public async ValueTask DisposeAsync()
    {
        await End().WaitAsync(BestEffortRetry.Courtesy, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await EndOwnedAsync().ConfigureAwait(false);
    }

    private async Task EndOwnedAsync()
    {
        foreach (var owned in Owned)
        {
            await owned.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <returns>Completes when what was kept without a holder is given back.</returns>
    private Task End()
    {
        _runtime.Dispose();
        _queues.Close();
        return StopKeepingAsync();
    }

    /// <summary>The application ends, perhaps its connections before this client: leases without a holder go back while
    /// they can, and no others are kept.</summary>
    internal Task StopKeepingAsync() => _runtime.Keeper.CloseAsync();

    private static void TieToActivation(ILockHandle? handle, AcquireOptions options)
    {
        if (handle is LockHandle held && options is { Activation: { } activation, OutlivesActivation: false })
        {
            activation.Own(held);
        }
    }

    private async ValueTask<ILockHandle> AcquireAsync(
        LockKey key, AcquireOptions options, AmbientLocks flow, CancellationToken cancellationToken)
    {
        ILockHandle? handle = null;
        try
        {
            handle = await AcquireOrNullAsync(key, options, flow, cancellationToken).ConfigureAwait(false);
            TieToActivation(handle, options);
        }
        finally
        {
            flow.End(handle);
        }

        return handle ?? throw await ExplainAsync(key, options.Wait, flow).ConfigureAwait(false);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ILockHandle?> TryAcquireAsync(
        LockKey key, AcquireOptions options, AmbientLocks flow, CancellationToken cancellationToken)
    {
        ILockHandle? handle = null;
        try
        {
            handle = await AcquireOrNullAsync(key, options, flow, cancellationToken).ConfigureAwait(false);
            TieToActivation(handle, options);
            return handle;
        }
        finally
        {
            flow.End(handle);
        }
    }

    private ValueTask<ILockHandle?> AcquireOrNullAsync(
        LockKey key, AcquireOptions options, AmbientLocks flow, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_runtime.IsClosed, this);
        if (options.FindViolation() is { } violation)
        {
            throw new LockRejectedException(key, violation);
        }

        var begun = _time.Monotonic();
        return ClientInstruments.WatchesAcquires
            ? AcquireInstrumentedAsync(key, options, begun, flow, cancellationToken)
            : AcquireCoreAsync(key, options, begun, flow, cancellationToken);
    }

    private ValueTask<ILockHandle?> AcquireCoreAsync(
        LockKey key, AcquireOptions options, TimeSpan begun, AmbientLocks flow, CancellationToken cancellationToken)
    {
        var wait = options.WaitOrMaxValue;
        var waitUntil = begun.After(wait);

        // The holds of a scope are counted by the service, as are holders who share a lock, and who renews by himself
        // wants a full time to live. A lock that stays taken after its release must not be handed over.
        var mayStay = options.KeepIdle > TimeSpan.Zero
            || (_options.MaxLocalHandoffs > 0 && options.Wait != TimeSpan.Zero);
        var alone = !mayStay || _blocksRefused || options.Mode != LockMode.Exclusive
            || !options.ReentrancyScope.IsNone || options.Renewal != Renewal.Auto
            || options.MinHold > TimeSpan.Zero;
        return alone
            ? AcquireFromServiceAsync(key, options, wait, waitUntil, null, flow, cancellationToken)
            : TakeTurnAsync(key, options, waitUntil, flow, cancellationToken);
    }
}
