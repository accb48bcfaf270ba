using System.Collections.Concurrent;
using System.Security.Cryptography;
using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors;

/// <summary>The lock actors of one process, by key: one for each lock in use, and some for recently freed locks. It
/// creates, wakes, evicts and replaces actors, and keeps the state that must outlive them. Thread-safe.</summary>
internal sealed class ActorTable : IDisposable
{
    private const int MaxJustRead = 10_000;

    /// <summary>The time after a silence within which callers return from the standbys.</summary>
    private static readonly TimeSpan CallersReturnWithin = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<LockKey, LockActor> _actors = new();
    private readonly Action<LockActor> _remove;
    private readonly DeadlineTimer<LockActor> _deadlines;
    private readonly bool _hasQuorum;
    private readonly IdleActorEvictor _evictor;

    /// <summary>Has the actors of recurring keys, and evicts them only by time. If new ones displaced old ones, keys
    /// that are used in rotation would all lose their actors as soon as they outnumber the limit.</summary>
    private readonly IdleActorEvictor _recurring;

    /// <summary>Has the actors of grains that have just read their free keys, and evicts them only by time. They have
    /// the least to remember, so new ones would displace them at once, and Orleans would forward their next calls
    /// until those fail.</summary>
    private readonly IdleActorEvictor _justRead;
    private readonly LeaseRestorer _restorer;
    private readonly LeaseRefresher _refresher;
    private readonly FenceFloor _fence = new();

    /// <summary>Until when standbys may have renewed or released the leases of this silo.</summary>
    private TimeSpan _silentUntil = TimeSpan.MinValue;

    /// <summary>When another silo last failed, or else when this one started, perhaps in place of another.</summary>
    private TimeSpan _inheritsUntil;

    /// <param name="memory">How long the outcomes of finished requests are remembered.</param>
    /// <param name="monitor">Receives the events of all actors.</param>
    public ActorTable(
        LockLimits limits, ILeaseStore store, TimeSpan memory, TimeProvider time, ProcessMonitor monitor)
    {
        Limits = limits;
        Store = store;
        Memory = memory;
        Time = time;
        _inheritsUntil = time.Monotonic();
        Monitor = monitor;
        Gate = store.IsDurable ? new(time, AcquireGate.StoreStallTimeout) : null;
        Renewals = new(time);
        MigratedLeases = new(time);
        _restorer = new LeaseRestorer(Index, FormerOwners, store.Find<IHasGracePeriod>(), time);
        store.MayHaveForgotten += _restorer.Start;
        _refresher = new LeaseRefresher(Index, time);
        Recalls = store.Find<ILeaseRecallChannel>();
        ExpiredLeases = store.Find<IKeepsExpiredLeases>();
        _hasQuorum = store.Find<IHasQuorum>() is not null;
        Recalls?.Wanted += OnWanted;
        StoreReader = store.Find<IListableLeaseStore>() is { } shared ? new StoreReader(shared.Listing, time) : null;
        ActorInstruments.Watch(this, Index.All);
        _remove = Remove;
        _deadlines = new DeadlineTimer<LockActor>(
            time,
            static (actor, due) => actor.Wake(due),
            static _ => { }); // An actor reports its faults by itself.
        RecentOutcomes = new(memory);
        _evictor = new IdleActorEvictor(time, Retire);
        _recurring = new IdleActorEvictor(time, Retire);
        _justRead = new IdleActorEvictor(time, Retire);
    }

    public LockLimits Limits { get; }

    public ILeaseStore Store { get; }

    public ILeaseRecallChannel? Recalls { get; }

    /// <summary>Null if leases expire in the store.</summary>
    public IKeepsExpiredLeases? ExpiredLeases { get; }

    /// <inheritdoc cref="IHasStoreReader.StoreReader"/>
    public IStoreReader? StoreReader { get; }

    public TimeSpan Memory { get; }

    public TimeProvider Time { get; }

    public ProcessMonitor Monitor { get; }

    /// <summary>Identifies this lock service among all that use the same lease store. Default: a random
    /// number.</summary>
    public uint Service { get; init; } = BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint)));

    /// <summary>Whether the holders are written to the store. That is of use only if a later process has the same
    /// <see cref="Service"/>.</summary>
    internal bool RecordsHolders { get; init; }

    /// <summary>Limits how many keys that are not in use may call the store for an acquire. Null without a store.
    /// </summary>
    internal AcquireGate? Gate { get; }

    /// <summary>Limits how many batched renewals are in flight.</summary>
    internal RenewalGate Renewals { get; }

    internal MigratedLeaseLoader MigratedLeases { get; }

    /// <summary>The source of the bits with which actors claim shared leases. It must be thread-safe.</summary>
    internal Random Random { get; set; } = Random.Shared;

    /// <summary>Draws the bits for a claim. On a quorum it skips no versions, because an owner that reads a failed
    /// claim from one master could take it for later than its own writes.</summary>
    internal long NextClaimBits() => _hasQuorum ? (ushort)Random.NextInt64() : Random.NextInt64();

    /// <summary>Null if new leases may always be written.</summary>
    internal IGrantGuard? GrantGuard { get; init; }

    /// <summary>Null unless the actors belong to a silo, and the store has a grace period.</summary>
    public IRestoreCoordinator? Coordinator { get; set; }

    public FormerOwners FormerOwners { get; } = new();

    /// <inheritdoc cref="LeaseRestorer.HasFinished"/>
    public bool HasRestoredLeases => _restorer.HasFinished;

    /// <summary>The key prefixes of locks that are meant to be held for a long time. The gauges for the longest hold
    /// and wait ignore them.</summary>
    public IReadOnlyList<string> LongHeld { get; init; } = [];

    /// <summary>Whether the actors belong to a process without a server.</summary>
    public bool IsLocalService { get; init; }

    internal StoreMode Mode => this switch
    {
        { Store.IsDurable: false } => StoreMode.InMemory,
        { IsLocalService: true } => StoreMode.LocalService,
        { RecordsHolders: true } => StoreMode.SiloWithJournals,
        _ => StoreMode.Silo,
    };

    /// <summary>Whether the silo is shutting down, and other silos may already serve the keys of its actors.</summary>
    public bool IsLeaving
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether the silo has just been paused, and may have been silent. Default: null, never.</summary>
    public Func<bool>? IsResuming { get; init; }

    /// <summary>Whether the actors leave gaps for other processes.</summary>
    public bool TakesTurns { get; init; }

    /// <summary>How many recurring keys keep their actors while they are free, in addition to
    /// <see cref="IdleActorEvictor.Capacity"/>. Default: 0, because an actor without a grain is cheap to create.
    /// </summary>
    public int MaxRecurringKeys { get; init; }

    /// <summary>The actors, sorted by key.</summary>
    public ActorIndex Index { get; } = new();

    /// <summary>The outcomes of recent requests for keys that have no actor now.</summary>
    public RecentOutcomes RecentOutcomes { get; }

    /// <summary>The highest fencing token of any evicted actor. New actors start above it.</summary>
    public FencingToken Fence => _fence.Token;

    /// <summary>Whether a key has one of the <see cref="LongHeld"/> prefixes.</summary>
    public bool IsHeldForLong(LockKey key)
    {
        foreach (var beginning in LongHeld)
        {
            if (key.Value.StartsWith(beginning, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The number of actors that have a pending deadline.</summary>
    public int DeadlineCount => _deadlines.Count;

    /// <summary>Gets or creates the actor of a key.</summary>
    /// <param name="activation">The grain activation that serves the key from now on, or null to keep the current
    /// one.</param>
    public LockActor Get(LockKey key, IActorActivation? activation = null)
    {
        while (true)
        {
            if (_actors.TryGetValue(key, out var there))
            {
                if (activation is not null)
                {
                    there.Activation = activation;
                }

                return there;
            }

            var fresh = new LockActor(key, this) { Activation = activation };
            if (_actors.TryAdd(key, fresh))
            {
                Enter(fresh);
                _evictor.MakeRoom();
                return fresh;
            }
        }
    }

    /// <summary>Counts the outcomes of requests that are not events of an actor.</summary>
    public OutcomeRecorder Outcomes => new(this);

    /// <summary>Reports that this silo has been found silent, so that standbys may have served its keys.</summary>
    public void OnSilenceEnded()
    {
        _silentUntil = Time.Monotonic() + CallersReturnWithin;
        _refresher.StartAfter(CallersReturnWithin);
    }

    /// <summary>Reports that another silo is silent or has crashed, so that this one may inherit its leases.</summary>
    public void OnSiloFailed() => _inheritsUntil = Time.Monotonic();

    /// <summary>Whether a lease that was granted elsewhere at some time may be that of a failed silo.</summary>
    public bool MayHaveInheritedFrom(TimeSpan grantedAt) => grantedAt <= _inheritsUntil;

    /// <summary>Whether the last store call of any actor has failed.</summary>
    public bool HasStoreFailed
    {
        get;
        set
        {
            // All threads share the field, so an unchanged value is not written.
            if (field != value)
            {
                field = value;
            }
        }
    }

    /// <summary>Whether another silo may have served a key of this one since some time. Safety never depends
    /// on it.</summary>
    public bool MayHaveMissedCallsSince(TimeSpan time) =>
        IsLeaving || time < _silentUntil || IsResuming?.Invoke() == true;

    public Moment Now() => new(Time.Monotonic(), Time.UnixMicroseconds());

    /// <summary>Counts a wait inside a lock client of this process. The key's actor may be on another silo.</summary>
    /// <returns>Whether the key's actor has counted a failure.</returns>
    public bool Record(in LocalWait wait)
    {
        var now = Now();
        if (wait.Failure is not null || !IsHeldForLong(wait.Key))
        {
            Monitor.Record(wait, now);
        }

        var fact = new Fact
        {
            Kind = wait.End,
            Holder = wait.Waiter,
            Mode = wait.Mode,
            Lasted = wait.Waited,
            TraceId = SampledTraceId.CurrentId,
            IsOfLongHeldKey = IsHeldForLong(wait.Key),
        };
        var isKnownToActor = fact.IsFailure && Find(wait.Key)?.TryRecord(fact) == true;
        if (fact.IsFailure && !isKnownToActor)
        {
            Monitor.Record(wait.Key, new(fact, now.UnixMicroseconds), now);
        }

        return isKnownToActor;
    }

    /// <summary>Gets the actor of a key, or null if it has none.</summary>
    public LockActor? Find(LockKey key) => _actors.GetValueOrDefault(key);

    /// <summary>Removes an actor whose key migrates to another process.</summary>
    /// <param name="cancellationToken">Cancels the wait for the lease store.</param>
    /// <returns>The migration state for the next actor, or null if the lease store has all that it needs.</returns>
    public async Task<LeftKey?> LeaveAsync(LockActor actor, CancellationToken cancellationToken)
    {
        _actors.TryRemove(KeyValuePair.Create(actor.Key, actor));
        Index.Remove(actor);
        var left = await actor.LeaveAsync(cancellationToken).ConfigureAwait(false);
        actor.KeepHistory();
        SaveForNextActor(actor);
        return left;
    }

    /// <summary>Like <see cref="LeaveAsync"/>, but the actor restores its lease until the next owner has claimed it.
    /// </summary>
    public async Task<LeftKey?> HandOverAsync(LockActor actor, CancellationToken cancellationToken)
    {
        if (Coordinator is not { } coordinator)
        {
            return await LeaveAsync(actor, cancellationToken).ConfigureAwait(false);
        }

        FormerOwners.Add(actor);
        var left = await LeaveAsync(actor, cancellationToken).ConfigureAwait(false);
        if (left?.Lease is { } lease && actor.Restores(lease.Token))
        {
            coordinator.OnHandedOver(actor, left);
        }
        else
        {
            FormerOwners.Remove(actor);
        }

        return left;
    }

    /// <summary>Makes all actors stop granting, and flush their pending removals to the lease store.</summary>
    /// <returns>A task that completes when the store has made the changes, or after 2 s.</returns>
    public Task DrainAsync() => Task.WhenAll(_actors.Values.Select(static actor => actor.DrainAsync()));

    /// <summary>Starts what <see cref="DrainAsync"/> does, without waiting for it.</summary>
    public void BeginDrain()
    {
        foreach (var actor in _actors.Values)
        {
            actor.BeginDrain();
        }
    }

    /// <summary>Stops all timers.</summary>
    public void Dispose()
    {
        Store.MayHaveForgotten -= _restorer.Start;
        _restorer.Stop();
        _refresher.Stop();
        Recalls?.Wanted -= OnWanted;
        Gate?.Dispose();
        Renewals.Dispose();
        MigratedLeases.Dispose();
        _evictor.Dispose();
        _recurring.Dispose();
        _justRead.Dispose();
        _deadlines.Dispose();
    }

    /// <summary>Schedules a wake-up for an actor, at or shortly after a time. An actor calls this within its
    /// turn.</summary>
    public void WakeAt(LockActor actor, TimeSpan due) => _deadlines.Set(actor, due);

    /// <summary>Cancels the wake-up that <see cref="WakeAt"/> scheduled. An actor calls this within its turn.</summary>
    public void CancelWake(LockActor actor) => _deadlines.Remove(actor);

    /// <summary>Makes the actor of a free key eligible for eviction. An actor calls this within its turn.</summary>
    /// <param name="due">When the actor will have nothing left to remember.</param>
    public void ScheduleEviction(LockActor actor, TimeSpan due)
    {
        if (!actor.IsRecurring || !_recurring.TryAdd(actor, due, MaxRecurringKeys))
        {
            _evictor.Add(actor, due);
        }
    }

    /// <summary>Like <see cref="ScheduleEviction"/>, but no other actor displaces this one before that time.</summary>
    /// <returns>False if too many actors have that protection already.</returns>
    public bool TryKeepUntil(LockActor actor, TimeSpan until) => _justRead.TryAdd(actor, until, MaxJustRead);

    /// <summary>Replaces an actor that violated an invariant with a new one. The broken actor calls this within its
    /// turn, for which no other actor's turn waits.</summary>
    public void Replace(LockActor broken)
    {
        _fence.Raise(broken.Floor);
        Coordinator?.OnRestorerLost();
        var fresh = new LockActor(broken.Key, this) { Activation = broken.Activation };

        // Without a durable store, the new actor cannot know whether a lease is still valid, so it waits.
        fresh.TakeOver(new LeftKey
        {
            NoGrantFor = Store.IsDurable ? default : Drift.GrantorDeadline(TimeSpan.Zero, Limits.MaxTtl),
        });
        if (_actors.TryUpdate(broken.Key, fresh, broken))
        {
            Index.Remove(broken);
            Enter(fresh);
        }
    }

    private void OnWanted(LockKey key) => Find(key)?.OnWantedElsewhere();

    private void Enter(LockActor actor)
    {
        Index.Add(actor);
        if (actor.IsRetired)
        {
            // The actor was evicted before it was added to the index.
            Index.Remove(actor);
        }
    }

    private void Retire(LockActor actor, TimeSpan due)
    {
        if (actor.TryRetire(due, _remove))
        {
            actor.Activation?.OnRetired();
        }
    }

    private void Remove(LockActor actor)
    {
        SaveForNextActor(actor);
        _actors.TryRemove(KeyValuePair.Create(actor.Key, actor));
        Index.Remove(actor);
    }

    /// <summary>Saves an actor's fencing token and request outcomes for the next actor of its key.</summary>
    private void SaveForNextActor(LockActor actor)
    {
        _fence.Raise(actor.Floor);
        if (actor.TakeOutcomes() is { IsSettled: false } ended)
        {
            RecentOutcomes.Add(actor.Key, ended, Time.Monotonic());
        }

        // A lease that was released early may have left its deadline behind.
        _deadlines.Remove(actor);
    }
}
