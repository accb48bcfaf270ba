using System.Collections.Concurrent;
using System.Security.Cryptography;
using LockActors.Actors.Monitoring;
using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>The actors of one process by key: of each lock in use, and of the last that became free. Makes them, finds
/// them, wakes them, lets free ones go and replaces broken ones, and remembers what outlives them. Safe to use from
/// any thread.</summary>
internal sealed class ActorTable : IDisposable
{
    private readonly ConcurrentDictionary<LockKey, LockActor> _actors = new();
    private readonly Action<LockActor> _remove;
    private readonly DeadlineTimer<LockActor> _deadlines;
    private readonly IdleActorEvictor _free;
    private readonly FenceFloor _fence = new();

    /// <param name="limits">The limits of the service.</param>
    /// <param name="store">Where leases are kept.</param>
    /// <param name="memory">How long it is remembered how requests ended.</param>
    /// <param name="time">The clocks.</param>
    /// <param name="monitor">What is told of events.</param>
    public ActorTable(
        LockLimits limits, ILeaseStore store, TimeSpan memory, TimeProvider time, ProcessMonitor monitor)
    {
        Limits = limits;
        Store = store;
        Memory = memory;
        Time = time;
        Monitor = monitor;
        store.MayHaveForgotten += Index.Reclaim;
        Recalls = store as IRecallingStore;
        Recalls?.Wanted += OnWanted;
        StoreReader = store is ISharedStore shared ? new StoreReader(shared.Listing, time) : null;
        ActorInstruments.Watch(this, Index.All);
        _remove = Remove;
        _deadlines = new DeadlineTimer<LockActor>(
            time,
            static (actor, due) => actor.Wake(due),
            static _ => { }); // An actor reports its faults by itself.
        Former = new(memory);
        _free = new IdleActorEvictor(time, Retire);
    }

    public LockLimits Limits { get; }

    public ILeaseStore Store { get; }

    public IRecallingStore? Recalls { get; }

    /// <inheritdoc cref="IHasStoreReader.StoreReader"/>
    public IStoreReader? StoreReader { get; }

    public TimeSpan Memory { get; }

    public TimeProvider Time { get; }

    public ProcessMonitor Monitor { get; }

    /// <summary>What tells this lock service from others that keep leases in the same store. Default: one that no other
    /// process has.</summary>
    public uint Service { get; init; } = BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint)));

    /// <summary>What keys begin with whose locks are held for long on purpose, and are no news to operators.</summary>
    public IReadOnlyList<string> LongHeld { get; init; } = [];

    /// <summary>The actors in the order of their keys.</summary>
    public ActorIndex Index { get; } = new();

    /// <summary>How the last requests of keys without an actor ended.</summary>
    public RecentOutcomes Former { get; }

    /// <summary>New actors begin above it: no actor that went had a higher token.</summary>
    public FencingToken Fence => _fence.Token;

    /// <summary>Whether a lock is held for long on purpose.</summary>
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

    /// <summary>How many actors wait to be woken.</summary>
    public int DeadlineCount => _deadlines.Count;

    /// <summary>The actor of a key, which is made if there is none.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="address">Where calls for it arrive from now on. Default: null, where they arrived before.</param>
    public LockActor Get(LockKey key, IActorActivation? address = null)
    {
        while (true)
        {
            if (_actors.TryGetValue(key, out var there))
            {
                there.Address = address ?? there.Address;
                return there;
            }

            var fresh = new LockActor(key, this) { Address = address };
            if (_actors.TryAdd(key, fresh))
            {
                Enter(fresh);
                _free.MakeRoom();
                return fresh;
            }
        }
    }

    /// <summary>The actor of a key; null when there is none.</summary>
    public LockActor? Find(LockKey key) => _actors.GetValueOrDefault(key);

    /// <summary>A key goes to another process, and its actor here is found no more.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="cancellationToken">Ends waiting for the lease store.</param>
    /// <returns>What the next actor must know; null when it finds out all by itself.</returns>
    public async Task<LeftKey?> LeaveAsync(LockActor actor, CancellationToken cancellationToken)
    {
        _actors.TryRemove(KeyValuePair.Create(actor.Key, actor));
        Index.Remove(actor);
        var left = await actor.LeaveAsync(cancellationToken).ConfigureAwait(false);
        actor.KeepHistory();
        Forget(actor);
        return left;
    }

    /// <summary>Has all actors ask the lease store for what is due to it, and grant nothing more.</summary>
    /// <returns>Completes when it is done, within 2 s.</returns>
    public Task DrainAsync() => Task.WhenAll(_actors.Values.Select(static actor => actor.DrainAsync()));

    /// <summary>Like <see cref="DrainAsync"/>, and does not wait.</summary>
    public void BeginDrain()
    {
        foreach (var actor in _actors.Values)
        {
            actor.BeginDrain();
        }
    }

    /// <summary>Nothing is due any more.</summary>
    public void Dispose()
    {
        Store.MayHaveForgotten -= Index.Reclaim;
        Recalls?.Wanted -= OnWanted;
        _free.Dispose();
        _deadlines.Dispose();
    }

    /// <summary>Wakes an actor at a moment, or a little later. For actors, within their turn.</summary>
    public void WakeAt(LockActor actor, TimeSpan due) => _deadlines.Set(actor, due);

    /// <summary>Takes back <see cref="WakeAt"/>. For actors, within their turn.</summary>
    public void LetSleep(LockActor actor) => _deadlines.Remove(actor);

    /// <summary>A key became free, and its actor may go. For actors, within their turn.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="due">When it will have nothing left to remember.</param>
    public void BecameFree(LockActor actor, TimeSpan due) => _free.Add(actor, due);

    /// <summary>An actor broke an invariant and serves no more calls: the next ones reach a fresh one. For actors,
    /// within their turn, which no other actor's turn waits for.</summary>
    public void Replace(LockActor broken)
    {
        _fence.Raise(broken.Floor);
        var fresh = new LockActor(broken.Key, this) { Address = broken.Address };

        // Without a store nothing tells which lease may still be valid.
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

    private void OnWanted(LockKey key) => Find(key)?.OnWantedOutside();

    private void Enter(LockActor actor)
    {
        Index.Add(actor);
        if (actor.IsRetired)
        {
            // It went before it had come.
            Index.Remove(actor);
        }
    }

    private void Retire(LockActor actor, TimeSpan due)
    {
        if (actor.TryRetire(due, _remove))
        {
            actor.Address?.OnRetired();
        }
    }

    private void Remove(LockActor actor)
    {
        Forget(actor);
        _actors.TryRemove(KeyValuePair.Create(actor.Key, actor));
        Index.Remove(actor);
    }

    /// <summary>The next actor of the key knows what this one knew of tokens and of requests that ended.</summary>
    private void Forget(LockActor actor)
    {
        _fence.Raise(actor.Floor);
        if (actor.TakeEnded() is { IsSettled: false } ended)
        {
            Former.Add(actor.Key, ended, Time.Monotonic());
        }

        // Of a lease that was released long before its time.
        _deadlines.Remove(actor);
    }
}
