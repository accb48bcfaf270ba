using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>How an actor ends: by eviction, graceful shutdown, migration or a violated invariant.</summary>
public sealed partial class LockActor
{
    /// <summary>The minimum time for which the actor of a free key stays, so that repeated reads reuse it.</summary>
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromSeconds(1);

    private bool _isEvictable;

    /// <summary>Whether the actor has been called, or has replaced one that was. Until then a call is on its way to it,
    /// so it must not be evicted.</summary>
    private bool _hasServed;

    /// <summary>Whether a grain has loaded the key for its first call, and the key has not been free since.</summary>
    private bool _isPreloaded;

    /// <summary>How long a stopping actor waits for the lease store to remove released leases.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(2);

    private TaskCompletionSource? _drained;
    private bool _isStopping;

    private bool _isOver;
    private bool _hasRun;

    /// <summary>Whether the store may have lost the lease after the actor has left.</summary>
    private bool _hasSeenLoss;

    /// <summary>Whether the lock is held, may be held or has waiters, as far as this actor knows.</summary>
    public bool IsInUse()
    {
        lock (_turn)
        {
            return _machine.IsInUse(_table.Time.Monotonic());
        }
    }

    /// <summary>Reads the state of the machine within a turn.</summary>
    internal T Read<T>(Func<LockMachine, T> query)
    {
        lock (_turn)
        {
            return query(_machine);
        }
    }

    /// <summary>Makes the actor eligible for eviction if its key is free. Call it after a read, which does not do so by
    /// itself.</summary>
    public void ReportIdle()
    {
        lock (_turn)
        {
            _hasServed = true;
            ReportIdle_NeedsTurn();
        }
    }

    /// <summary>Retires the actor if its key has stayed free since it became eligible for eviction. A retired actor
    /// forwards calls to the next actor of its key.</summary>
    /// <param name="due">When the actor expected to have nothing left to remember.</param>
    /// <param name="onRetired">Runs within the turn in which the actor retires.</param>
    /// <returns>False if the actor stays. It becomes eligible again when its key is free.</returns>
    internal bool TryRetire(TimeSpan due, Action<LockActor> onRetired)
    {
        lock (_turn)
        {
            _isEvictable = false;
            try
            {
                if (_retired)
                {
                    return false;
                }

                if (_open.Count > 0 || _machine.ForgetsAt(_table.Memory) > due
                    || !_machine.IsIdle(Now(), TimeSpan.Zero))
                {
                    ReportIdle_NeedsTurn();
                    return false;
                }

                _retired = true;
                KeepHistory();
                onRetired(this);
                return true;
            }
            catch (Exception error)
            {
                Fault_NeedsTurn(error);
                return false;
            }
        }
    }

    private void ReportIdle_NeedsTurn()
    {
        if (!_hasServed || _isEvictable || _retired || _isStopping || _open.Count > 0
            || _machine.ForgetsAt(_table.Memory) is var due && due == Decision.NoDeadline)
        {
            return;
        }

        var soonest = _table.Time.Monotonic() + MinIdleTime;
        var hasGrainJustRead = _isPreloaded || (due < soonest && _activation is not null);
        _isEvictable = true;
        if (!hasGrainJustRead || !_table.TryKeepUntil(this, soonest))
        {
            _table.ScheduleEviction(this, due > soonest ? due : soonest);
        }

        _isPreloaded = false;
    }

    /// <summary>Loads the key while its grain is activated. The call that has caused the activation is still to come.
    /// </summary>
    internal Task PreloadAsync()
    {
        lock (_turn)
        {
            _isPreloaded = true;
        }

        return LoadAsync();
    }

    /// <summary>Restores the migration state of the key's previous actor. A standby's call or a batched renewal does
    /// not wait for the grain's activation. If one has come first, the state is dropped, as if it had been lost.
    /// </summary>
    internal void TakeOver(LeftKey left)
    {
        lock (_turn)
        {
            if (_hasServed || (left.Lease is not null && !_machine.AwaitsRestore))
            {
                return;
            }

            _hasServed = true;
            Run_NeedsTurn(static (machine, left, now) => machine.TakeOver(left, now), left);
            foreach (var request in left.Waiting)
            {
                Run_NeedsTurn(
                    static (machine, request, now) => machine.Acquire(default, request, LeaseId.New(), now), request);
            }

            if (left.Lease is not null && _table.Coordinator is { } coordinator
                && coordinator.IsRestoringSince(coordinator.SettledLosses))
            {
                // This actor has missed the report of a data loss, and the former owner may not have restored yet.
                Reclaim();
            }
        }

        if (AwaitsMigratedLease)
        {
            _table.Coordinator?.OnWriting(left.Lease?.Left ?? default);
            _table.MigratedLeases.Add(this);
        }
    }

    /// <summary>Whether the actor has received a lease that has not expired, and has yet to load it.</summary>
    internal bool AwaitsMigratedLease
    {
        get
        {
            lock (_turn)
            {
                return !_isOver && !_isStopping && _machine.UnloadedLeaseUntil > _table.Time.Monotonic();
            }
        }
    }

    /// <summary>Drains the actor and exports its state for an actor in another process. Afterwards every call is
    /// answered with <c>Unavailable</c>.</summary>
    /// <param name="cancellationToken">Cancels the wait for the lease store.</param>
    /// <returns>The migration state, or null if the lease store has all that the next actor needs.</returns>
    internal async Task<LeftKey?> LeaveAsync(CancellationToken cancellationToken)
    {
        await DrainAsync(movesOn: true, cancellationToken).ConfigureAwait(false);
        lock (_turn)
        {
            var now = Now();
            var left = _isOver || _machine.IsIdle(now, _table.Limits.LivenessWindow)
                ? null
                : _machine.Leave(now.Monotonic);
            Volatile.Write(ref _isOver, true);
            FreeSlot_NeedsTurn();
            _open.Answer(new Answer { Kind = AnswerKind.Unavailable });
            return left;
        }
    }

    /// <summary>Stops granting, and removes released leases from the store at once, because they would block the key
    /// until they expire. Held leases stay. After 2 s it gives up and logs a warning.</summary>
    /// <param name="movesOn">Whether another actor will serve the waiters.</param>
    /// <param name="cancellationToken">Cancels the wait for the lease store.</param>
    internal async Task DrainAsync(bool movesOn = false, CancellationToken cancellationToken = default)
    {
        // The drain never fails, so this suppresses only the timeout and the cancellation.
        var drained = BeginDrain(movesOn);
        await drained.WaitAsync(LongestDrain, _table.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!drained.IsCompleted)
        {
            _table.Monitor.RecordUndrained(Key);
        }
    }

    /// <summary>Stops granting before <see cref="LeaveAsync"/>, unless that would cut off an acquire
    /// (<see cref="LockMachine.HasPendingGrant"/>) or a removal (<see cref="LockMachine.HasPendingRemoval"/>).
    /// </summary>
    /// <returns>False if it would. The actor then goes on serving.</returns>
    internal bool TryStopGranting()
    {
        lock (_turn)
        {
            if (_retired)
            {
                return true;
            }

            if (_machine.HasPendingGrant || _machine.HasPendingRemoval)
            {
                return false;
            }

            StopGranting_NeedsTurn(movesOn: true);
            return true;
        }
    }

    private void StopGranting_NeedsTurn(bool movesOn)
    {
        _isStopping = true;
        _watch.Unsubscribe();
        Run_NeedsTurn(static (machine, movesOn, now) => machine.Drain(now, movesOn), movesOn);
    }

    /// <summary>Stops granting and starts all pending store changes.</summary>
    /// <returns>A task that completes when the store has made the changes. It has no timeout.</returns>
    internal Task BeginDrain(bool movesOn = false)
    {
        // A client in this process returns an idle cached lease synchronously, so the drain removes it too.
        var cached = Read(static machine => machine.Cached);
        (cached.Owner as ILeaseCache)?.Recall(cached.Lease);
        lock (_turn)
        {
            if (_retired)
            {
                return Task.CompletedTask;
            }

            StopGranting_NeedsTurn(movesOn);
            if (_isOver || !_machine.OwesStore)
            {
                return Task.CompletedTask;
            }

            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _drained.Task;
        }
    }

    /// <summary>The highest fencing token that the key has had.</summary>
    public FencingToken Fence => Read(static machine => machine.Fence);

    /// <summary>The token that later actors of this process must start above. With a durable store it ignores tokens
    /// that are ahead of the clock: the store keeps each key's counter, and a counter that another program has raised
    /// must not affect other keys.</summary>
    internal FencingToken Floor
    {
        get
        {
            lock (_turn)
            {
                return _table.Store.IsDurable ? _machine.FenceWithinTime : _machine.Fence;
            }
        }
    }

    /// <summary>Hands over the outcomes of recent requests, for the next actor of the key. Call it just before
    /// eviction.</summary>
    internal EndedRequests? TakeOutcomes()
    {
        lock (_turn)
        {
            return _machine.TakeOutcomes();
        }
    }

    /// <summary>Whether the actor has stopped, because it violated an invariant or its key migrated. It then changes
    /// nothing, and forwards each call to its successor or answers <c>Unavailable</c>.</summary>
    public bool IsOver => Volatile.Read(ref _isOver);

    /// <summary>Whether the actor restores its lease after a data loss even after it has left.</summary>
    internal bool KeepsRestoring
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="LockMachine.Restores"/>
    internal bool Restores(FencingToken token)
    {
        lock (_turn)
        {
            return (!_isOver || KeepsRestoring) && _machine.Restores(token, _table.Time.Monotonic());
        }
    }

    /// <summary>Carries out the decisions of an actor that has left. It only reads and rewrites a lease that may be
    /// lost: its callers have been answered, and every other change is up to the next owner.</summary>
    private void CarryOutRestore_NeedsTurn(Decision decision)
    {
        var effect = decision.Effect;
        decision.Return();
        if (effect.Verb != StoreVerb.None)
        {
            _hasSeenLoss |= _machine.MayHaveLostLease;
            var restores = _hasSeenLoss && effect.Verb is StoreVerb.Load or StoreVerb.Extend;
            AwaitStore_NeedsTurn(restores ? CallStore_NeedsTurn(effect) : new(StoreReply.Failed));
        }
    }

    /// <summary>Confines a violated invariant to this actor. Its open calls get an unknown outcome, and the next call
    /// reaches a new actor, which loads the key from the lease store.</summary>
    private void Fault_NeedsTurn(Exception error)
    {
        if (_isOver && KeepsRestoring)
        {
            KeepsRestoring = false;
            _table.Coordinator?.OnRestorerLost();
            _table.Monitor.RecordFault(Key, error);
        }

        if (_isOver)
        {
            return;
        }

        Volatile.Write(ref _isOver, true);
        FreeSlot_NeedsTurn();
        Volatile.Write(ref _retired, true);
        _open.Answer(new Answer { Kind = AnswerKind.Unavailable });
        _drained?.TrySetResult();
        _watch.Unsubscribe();
        _table.Monitor.RecordFault(Key, error);
        BackgroundWork.Guard(() => _table.Replace(this), failure => _table.Monitor.RecordFault(Key, failure));
    }
}
