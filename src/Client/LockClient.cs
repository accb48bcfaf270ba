using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Client;

/// <summary>The default implementation of <see cref="ILockClient"/>, on top of any
/// <see cref="ILockService"/>.</summary>
public sealed class LockClient : ILockClient, IDisposable, IAsyncDisposable
{
    private readonly ILockService _service;
    private readonly LockClientOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly ClientRuntime _runtime;
    private readonly LocalAdmission _admission;
    private readonly LeaseResumer _resumer;
    private volatile bool _hasLookedUpHolder;

    /// <summary>Creates a lock client.</summary>
    /// <param name="service">The lock service, in process or remote. The client does not dispose it.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="LockClientOptions"/>.</param>
    /// <param name="time">The time provider; the service must use the same one. Default: the system's.</param>
    /// <param name="log">The logger for lost locks and failed renewals. Default: none.</param>
    /// <exception cref="ArgumentException">An option is out of range; the message states the value and the
    /// range.</exception>
    public LockClient(
        ILockService service,
        LockClientOptions? options = null,
        TimeProvider? time = null,
        ILogger<LockClient>? log = null)
        : this(service, options, time, log, meters: null)
    {
    }

    internal LockClient(
        ILockService service,
        LockClientOptions? options,
        TimeProvider? time,
        ILogger<LockClient>? log,
        IMeterFactory? meters)
    {
        ArgumentNullException.ThrowIfNull(service);
        _service = service;
        _options = options ?? new LockClientOptions();
        _options.Validate();
        _time = service.Find<IHasOwnClock>()?.OwnClock ?? time ?? TimeProvider.System;
        _log = log ?? NullLogger<LockClient>.Instance;
        _runtime = new ClientRuntime(service, _options, _time, _log, meters);
        _admission = new LocalAdmission(_runtime, _options);
        _resumer = new LeaseResumer(_runtime, _options);
    }

    /// <summary>Objects that are disposed with the client, in this order.</summary>
    internal IAsyncDisposable[] Owned { get; init; } = [];

    internal ILockService Service => _service;

    internal TimeProvider Time => _time;

    internal ILogger Log => _log;

    internal ActivationEndLog ActivationEnds => _runtime.ActivationEnds;

    /// <summary>Whether the application has chosen the client's TTL.</summary>
    internal bool HasGivenTtl => _options.Acquire.GivenTtl is not null;

    /// <summary>The TTL of a call that sets none.</summary>
    internal TimeSpan Ttl => _options.Acquire.GivenTtl ?? _runtime.DefaultTtl.Value;

    internal AcquireOptions Defaults => _options.Acquire;

    /// <inheritdoc/>
    public ValueTask<ILockHandle> AcquireAsync(
        LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default)
    {
        options = options?.Over(Defaults) ?? Defaults;
        return AcquireAsync(key, options, AmbientLocks.Enter(options, key), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<ILockHandle?> TryAcquireAsync(
        LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default)
    {
        options = AcquireOptions.ToTry(options, Defaults);
        return TryAcquireAsync(key, options, AmbientLocks.Enter(options, key), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<ILockHandle?> TryResumeAsync(
        SavedLock saved, AcquireOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(saved);
        options = LeaseResumer.OptionsFor(saved, (options ?? new()).ForCallerOf(this))
            .Over(Defaults).WithCallerAndContext(_service);
        var handle = await _resumer.TryResumeAsync(saved, options, cancellationToken).ConfigureAwait(false);
        TieToActivation(handle, options);
        return handle;
    }

    /// <summary>Creates the exception for a wait that ended without the lock.</summary>
    internal async ValueTask<LockTimeoutException> ExplainAsync(LockKey key, TimeSpan waited, AmbientLocks flow)
    {
        if (flow.Deadlock is { } cycle)
        {
            return new LockDeadlockException(key, waited, cycle);
        }

        var timeout = await HolderLookup
            .ExplainTimeoutAsync(_service, key, waited, _time, !_hasLookedUpHolder, flow.AdviceFor(key))
            .ConfigureAwait(false);
        _hasLookedUpHolder = true;
        return timeout;
    }

    /// <summary>Stops renewing leases, and fails every wait with <see cref="ObjectDisposedException"/>. Locks that are
    /// still held expire, and their holders are notified; release them first.</summary>
    public void Dispose()
    {
        BackgroundWork.Watch(End(), _log.BackgroundWorkFailed);
        BackgroundWork.Run(EndOwnedAsync, _log.BackgroundWorkFailed);
    }

    /// <summary>Disposes the client like <see cref="Dispose"/>, and waits until a lock service that the client owns has
    /// completed its pending releases.</summary>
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

    /// <returns>Completes when the idle cached leases have been released.</returns>
    private Task End()
    {
        _runtime.Dispose();
        _admission.Close();
        return StopCachingAsync();
    }

    /// <summary>Releases idle leases and stops caching. Called when the application is stopping, because its
    /// connections may close before this client is disposed.</summary>
    internal Task StopCachingAsync() => _runtime.Cache.CloseAsync();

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
            options = options.WithCallerAndContext(_service);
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
            options = options.WithCallerAndContext(_service);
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
        var call = new AcquireArguments(key, options, begun.After(options.WaitOrMaxValue), flow, cancellationToken);
        return _runtime.Instruments.WatchesAcquires
            ? AcquireInstrumentedAsync(call, begun)
            : _admission.AcquireAsync(call);
    }

    /// <summary>Acquires a lock, and records the outcome in metrics and traces.</summary>
    private async ValueTask<ILockHandle?> AcquireInstrumentedAsync(AcquireArguments call, TimeSpan begun)
    {
        using var activity = ClientInstruments.StartAcquire(call.Key, call.Options.Mode);
        var outcome = "unavailable";
        try
        {
            var handle = await _admission.AcquireAsync(call).ConfigureAwait(false);
            outcome = handle switch
            {
                not null => "granted",
                _ when call.Flow.Deadlock is not null => "deadlock",
                _ when call.Options.Wait <= TimeSpan.Zero => "busy",
                _ => "timedOut",
            };
            activity?.SetTag("lock.token", handle?.Token.Value);
            return handle;
        }
        catch (LockRejectedException)
        {
            outcome = "rejected";
            throw;
        }
        catch (OperationCanceledException)
        {
            outcome = "cancelled";
            throw;
        }
        finally
        {
            _runtime.Instruments.OnAcquired(activity, call.Options.Mode, outcome, _time.Monotonic() - begun);
        }
    }
}
