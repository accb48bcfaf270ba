using LockActors.Contracts;
using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Orleans;

/// <summary>The state that all Orleans requests of a process share: the grain references, and the observer that
/// receives pushed grants.</summary>
internal sealed class OrleansTransport : IDisposable
{
    private readonly IGrainFactory _grains;
    private readonly TimeProvider _time;
    private readonly LockGrains _locks;
    private readonly ObserverReference _observer;
    private LockRouter? _router;
    private IClusterManifestProvider? _manifests;
    private bool _isClosed;

    public OrleansTransport(IGrainFactory grains, OrleansLockOptions options, TimeProvider time)
    {
        _grains = grains;
        _time = time;
        _locks = new LockGrains(grains);
        Options = options;
        NewAcquires = new(time, AcquireGate.TransportStallTimeout);
        QueuedAcquires = new(time, AcquireGate.TransportStallTimeout);
        Polls = new DeadlineTimer<OrleansAcquire>(
            time,
            static (waiting, _) => waiting.Signal(),
            static _ => { }); // Signal completes a source and cannot fail.
        _observer = new ObserverReference(grains, Grants, onUnreachable: Grants.SignalAll);
    }

    public OrleansLockOptions Options { get; }

    /// <summary>Null if the service was created without dependency injection.</summary>
    public OrleansLifetime? Lifetime { get; set; }

    /// <summary>Limits the calls for keys that are probably free.</summary>
    public AcquireGate NewAcquires { get; }

    /// <summary>Limits the calls of waiters, so that they and new acquires cannot crowd each other out.</summary>
    public AcquireGate QueuedAcquires { get; }

    public RecentlyContendedKeys Hints { get; } = new();

    /// <summary>The requests that were counted as failed. A caller that polls by itself may repeat its request several
    /// times just before its timeout.</summary>
    public RecentlyCountedIds<RequestId> Failures { get; } = new();

    public GrantObserver Grants { get; } = new();

    /// <summary>The timer for the next poll of each waiting request.</summary>
    public DeadlineTimer<OrleansAcquire> Polls { get; }

    /// <summary>Whether pushed grants may no longer arrive, so that a waiter needs an open call.</summary>
    public bool MayMissPushes => _observer.MayBeUnreachable || _router?.Detour is not null;

    public ValueTask<ILockObserver> GetObserverAsync() => _observer.GetAsync();

    /// <summary>Wakes all waiting requests, which then find the service disposed.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isClosed, true))
        {
            return;
        }

        _router?.Switched -= Grants.SignalAll;
        Grants.SignalAll();
        NewAcquires.Dispose();
        QueuedAcquires.Dispose();
        Polls.Dispose();
        _observer.Dispose();
    }

    public void ThrowIfClosed() =>
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isClosed), typeof(OrleansLockService));

    /// <summary>Returns a lock's grain, and propagates the current trace to the grain calls of the calling async
    /// method.</summary>
    public ILockGrain GrainOf(LockKey key)
    {
        TracePropagation.Begin();
        return _locks.Of(key.Value);
    }

    /// <summary>Returns what the silos support; null if Orleans did not create the reference.</summary>
    public ClusterFeatures? FeaturesOf(IAddressable anyGrain) =>
        (_manifests ??= GrainReferenceServices.Of(anyGrain)?.GetService<IClusterManifestProvider>()) is { } manifests
            ? ClusterFeatures.Of(manifests.Current)
            : null;

    /// <summary>Returns the router of this process; null if no call can take a detour.</summary>
    public LockRouter? RouterOf(IAddressable anyGrain)
    {
        if (_router is null && LockRouter.Of(anyGrain) is { } found
            && Interlocked.CompareExchange(ref _router, found, null) is null)
        {
            found.Switched += Grants.SignalAll;
        }

        return _router is { IsActive: true } ? _router : null;
    }

    /// <summary>Sends a call to a lock's grain or standby. Use it in an async method, like <see cref="GrainOf"/>.
    /// </summary>
    public ValueTask<T> SendAsync<TState, T>(LockKey key, LockCall<ILockGrain, TState, T> call) =>
        Send(GrainOf(key), key, call);

    /// <summary>Sends a call of deadlock detection, like <see cref="SendAsync{TState, T}"/>.</summary>
    public ValueTask<T> SendWaitsAsync<T>(LockKey key, Func<ILockWaitsGrain, ValueTask<T>> send)
    {
        TracePropagation.Begin();
        LockCall<ILockWaitsGrain, Func<ILockWaitsGrain, ValueTask<T>>, T> call =
            new(static (grain, send) => send(grain), send);
        return Send(_grains.GetGrain<ILockWaitsGrain>(key.Value), key, call);
    }

    /// <inheritdoc cref="SendAsync{TState, T}"/>
    public ValueTask<T> SendAsync<T>(LockKey key, Func<ILockGrain, ValueTask<T>> send, bool mayRunTwice = true) =>
        SendAsync(key, LockCall.Of(static (grain, send) => send(grain), send) with { MayRunTwice = mayRunTwice });

    /// <summary>The grain that renews many leases at once.</summary>
    public ILockRenewalGrain RenewalGrain(int number) => _grains.GetGrain<ILockRenewalGrain>(number);

    /// <summary>Calls a lock grain. Use it in an async method, because it changes the request context.</summary>
    /// <param name="limit">The timeout. Default: null, Orleans' response timeout.</param>
    public GrainCall<T> CallAsync<TState, T>(
        LockCall<ILockGrain, TState, T> call, LockKey key, CancellationToken cancellationToken, TimeSpan? limit = null)
        where T : class
    {
        try
        {
            var answer = OrleansCallerContext.CallAsync(
                static it => it.transport.SendAsync(it.key, it.call), (transport: this, key, call));
            if (!cancellationToken.CanBeCanceled && limit is null)
            {
                return new(answer, null, Lifetime, cancellationToken);
            }

            var abandonable = answer.AsTask();
            var limited = abandonable.WaitAsync(limit ?? Timeout.InfiniteTimeSpan, _time, cancellationToken);
            return new(new(limited), abandonable, Lifetime, cancellationToken);
        }
        catch (Exception error)
        {
            return new(ValueTask.FromException<T>(error), null, Lifetime, cancellationToken);
        }
    }

    private ValueTask<T> Send<TGrain, TState, T>(TGrain grain, LockKey key, LockCall<TGrain, TState, T> call)
        where TGrain : IAddressable =>
        RouterOf(grain) is { } router ? router.CallAsync(grain, key, call) : call.Send(grain, call.State);
}
