using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Redis.Redlock;

namespace LockActors.Cli.Backends;

/// <summary>A Redis, a Redlock quorum or a lease file, which lockctl uses as an application with <c>UseRedis</c> or
/// <c>UseFile</c> does.</summary>
internal sealed class DirectStoreBackend : ILockBackend
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);

    private readonly ILeaseStore _store;
    private readonly LocalLockService _service;
    private readonly TimeProvider _time;

    /// <param name="name">The address or path.</param>
    /// <param name="store">The store. It is disposed with this backend.</param>
    /// <param name="limits">The limits of requests.</param>
    public DirectStoreBackend(string name, ILeaseStore store, LockLimits limits, TimeProvider time)
    {
        Name = name;
        _store = store;
        _time = time;
        _service = new LocalLockService(new LocalLockOptions { Store = store, Limits = limits }, time);
    }

    public string Name { get; }

    /// <summary>Runs before a command acquires a lock, and throws if the store contradicts the options.</summary>
    public Func<Task> CheckOptionsAsync { get; init; } = static () => Task.CompletedTask;

    public ILockService Service => _service;

    /// <summary>The operations of a Redlock quorum.</summary>
    public QuorumOperations Quorum => _store.Find<IHasQuorumOperations>()?.Operations
        ?? throw new InvalidOperationException($"{Name} is not a quorum.");

    private IStoreReader Reader => _service.Table.StoreReader!;

    public async Task<TimeSpan> ConnectAsync(TimeSpan wait, bool isAsked, CancellationToken cancellationToken)
    {
        var begun = _time.Monotonic();
        await CheckOptionsAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var failure = await WhyUnreachableAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (failure is null)
        {
            return wait;
        }

        // The monitor of the wait reports the cause.
        var left = DurationText.LeftOf(wait, _time.Monotonic() - begun);
        return isAsked && left > TimeSpan.Zero ? left : throw new LockUnavailableException(default, failure);
    }

    public IWaitDiagnoser CreateDiagnoser() => new StoreWaitDiagnoser(_store, Reader);

    public ValueTask<LockSnapshot> GetAsync(LockKey key) => Reader.GetAsync(key, CancellationToken.None);

    public ValueTask<LockPage> ListAsync(LockQuery query) => _service.ListAsync(query with { IncludeStore = true });

    public async ValueTask<RevokeOutcome> RevokeAsync(LockKey key, FencingToken? token, RevokeNote note)
    {
        var outcome = await _service.RevokeAsync(key, token, note).ConfigureAwait(false);
        return outcome == RevokeOutcome.Unavailable
            ? throw new LockUnavailableException(key, await WhyNotWritableAsync().ConfigureAwait(false))
            : outcome;
    }

    /// <summary>Deletes the key that a third-party Redis client has set.</summary>
    /// <returns>False if there is none.</returns>
    /// <exception cref="LockUnavailableException">The outcome is unknown.</exception>
    public async Task<bool> DeleteThirdPartyKeyAsync(LockKey key) =>
        _store.Find<Redis.IHasThirdPartyKeys>() is { } redis
        && await redis.ThirdPartyKeys.DeleteAsync(key).ConfigureAwait(false);

    /// <summary>Why the store cannot be read; null if it can.</summary>
    public async Task<string?> WhyUnreachableAsync()
    {
        var state = await _store.LoadAsync(LockKey.HealthProbe).ConfigureAwait(false);
        return state.IsKnown ? null : state.Cause ?? $"{Name}: no answer";
    }

    /// <summary>Why the store cannot grant a lock; null if it can.</summary>
    public ValueTask<string?> WhyNotWritableAsync() => _store.CheckAsync(LockKey.HealthProbe);

    /// <summary>The kind of the store, and the state of its masters.</summary>
    public async Task<LockCluster> DescribeAsync()
    {
        var health = (ILeaseStoreHealth)_store;
        return new() { Members = [], Store = health.Kind, Masters = await health.AskAsync().ConfigureAwait(false) };
    }

    /// <summary>Runs the store check. It waits longer than a health check, which has earlier findings.</summary>
    public async Task<IReadOnlyList<StoreFinding>?> ReadFindingsAsync() =>
        _store.Find<Redis.IHasMasterChecks>() is { } redis
        ? await redis.CheckMastersAsync(CheckTimeout).ConfigureAwait(false)
        : await _store.ReadStoreFindingsAsync(CancellationToken.None).ConfigureAwait(false);

    public async ValueTask DisposeAsync()
    {
        await _service.DisposeAsync().ConfigureAwait(false);
        await ((IAsyncDisposable)_store).DisposeAsync().ConfigureAwait(false);
    }
}
