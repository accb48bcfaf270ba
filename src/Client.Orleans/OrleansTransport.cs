using System.Runtime.CompilerServices;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>What the requests of one process share: the way to the grains, and the observer to which they push
/// grants.</summary>
internal sealed class OrleansTransport : IDisposable
{
    private readonly IGrainFactory _grains;
    private readonly TimeProvider _time;
    private readonly LockGrains _locks;
    private readonly ObserverReference _observer;
    private bool _isClosed;

    public OrleansTransport(IGrainFactory grains, OrleansLockOptions options, TimeProvider time)
    {
        _grains = grains;
        _time = time;
        _locks = new LockGrains(grains);
        Options = options;
        Polls = new DeadlineTimer<OrleansAcquire>(
            time,
            static (waiting, _) => waiting.Signal(),
            static _ => { }); // Signal completes a source and cannot fail.
        _observer = new ObserverReference(grains, Grants);
    }

    public OrleansLockOptions Options { get; }

    public ContentionHints Hints { get; } = new();

    public GrantObserver Grants { get; } = new();

    /// <summary>When waiting requests ask again.</summary>
    public DeadlineTimer<OrleansAcquire> Polls { get; }

    public ValueTask<ILockObserver> GetObserverAsync() => _observer.GetAsync();

    /// <summary>Wakes what waits, to find the service closed.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isClosed, true))
        {
            return;
        }

        Grants.SignalAll();
        Polls.Dispose();
        _observer.Dispose();
    }

    public void ThrowIfClosed() =>
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isClosed), typeof(OrleansLockService));

    /// <summary>The grain to call; the calls of the asynchronous method that asks for it tell their trace.</summary>
    public ILockGrain GrainOf(LockKey key)
    {
        TracePropagation.Begin();
        return _locks.Of(key.Value);
    }

    /// <summary>The same grain, for what it knows of deadlocks.</summary>
    public ILockWaitsGrain WaitsGrainOf(LockKey key) => _grains.GetGrain<ILockWaitsGrain>(key.Value);

    /// <summary>The grain that renews many leases at once.</summary>
    public ILockRenewalGrain RenewalGrain(int number) => _grains.GetGrain<ILockRenewalGrain>(number);

    /// <summary>One call of a grain: its answer, or why none came.</summary>
    /// <param name="call">The call.</param>
    /// <param name="state">What it is given.</param>
    /// <param name="key">The lock.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    /// <param name="limit">How long the answer may take. Default: null, as long as the runtime waits.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<(T? Answer, string? Cause)> CallAsync<TState, T>(
        Func<ILockGrain, TState, ValueTask<T>> call,
        TState state,
        LockKey key,
        CancellationToken cancellationToken,
        TimeSpan? limit = null)
        where T : class
    {
        try
        {
            var answer = call(GrainOf(key), state);
            var result = cancellationToken.CanBeCanceled || limit is not null
                ? await answer.AsTask().WaitAsync(limit ?? Timeout.InfiniteTimeSpan, _time, cancellationToken)
                    .ConfigureAwait(false)
                : await answer.ConfigureAwait(false);
            return (result, null);
        }
        catch (Exception error) when (Failures.IsOperating(error, cancellationToken) || Failures.LacksGrains(error))
        {
            return (null, Failures.CauseOf(error));
        }
    }
}
