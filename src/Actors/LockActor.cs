using System.ComponentModel;
using System.Runtime.CompilerServices;
using LockActors.Actors.Monitoring;
using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>The actor of one lock key. It runs the commands of a <see cref="LockMachine"/> one turn at a time, and
/// performs the machine's I/O: it calls the lease store, answers callers and schedules timers.</summary>
/// <remarks>Thread-safe. A turn never blocks. An asynchronous store call is awaited outside the turn, and its reply
/// starts a new turn.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class LockActor : IDeadlineOwner
{
    /// <summary>How long the outcomes of a key's recent requests are remembered: 30 s. This covers the time for which
    /// clients retry an unanswered request: 10 s over HTTP, and the 30 s of an Orleans call.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    /// <summary>A reusable buffer for the answer of a turn. As a field it would make every actor a third
    /// larger.</summary>
    [ThreadStatic]
    private static StrongBox<Answer>? _spareAnswer;

    private readonly Lock _turn = new();
    private readonly LockMachine _machine;
    private readonly ActorTable _table;

    /// <summary>The actor's position in its index, which owns this field.</summary>
    internal ActorIndexEntry IndexEntry;

    private IActorActivation? _activation;
    private PendingCalls _open;
    private OutsideHolderWatch _watch;
    private KeyRecorder _recorder;
    private long _lastCall;
    private TimeSpan _wakeAt = Decision.NoDeadline;
    private bool _retired;

    // The call that the current turn serves, and its answer if the turn produced one.
    private CallId _call;
    private StrongBox<Answer>? _answer;

    internal LockActor(LockKey key, ActorTable table)
    {
        Key = key;
        _table = table;
        var store = table.Store;
        _machine = new(table.Mode, table.Limits, table.Fence, store.PlacesUnseen)
        {
            Service = table.Service,
            SharesReaders = store.SharesReaders,
            Address = table.Recalls?.Address,
            MayHaveRemoteCallers = true,
            Turn = table.TakesTurns ? new() : null,
        };
    }

    /// <summary>The key of the lock.</summary>
    public LockKey Key { get; }

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>The grain activation that hosts the actor, or null in a local lock service.</summary>
    internal IActorActivation? Activation
    {
        get => _activation;
        set => _activation = value;
    }

    /// <summary>Whether the key was requested again soon after its previous actor was evicted.</summary>
    internal bool IsRecurring { get; private set; }

    /// <summary>Whether the actor has been evicted. It can be read outside a turn.</summary>
    internal bool IsRetired => Volatile.Read(ref _retired);

    /// <summary>Handles expired deadlines. The actor's timer calls it at or after the scheduled time.</summary>
    /// <param name="due">The time that was scheduled. The call has no effect if an earlier time has replaced
    /// it.</param>
    public void Wake(TimeSpan due)
    {
        lock (_turn)
        {
            if (due != _wakeAt)
            {
                return;
            }

            _wakeAt = Decision.NoDeadline;
            Run_NeedsTurn(static (machine, _, now) => machine.Expire(now), 0);
        }
    }

    /// <summary>Takes a snapshot of the lock for operators.</summary>
    /// <param name="withWaiters">Whether to list the waiters, or only to count them.</param>
    public LockSnapshot Snapshot(bool withWaiters)
    {
        lock (_turn)
        {
            var now = _table.Time.Monotonic();
            return WithBacklogs_NeedsTurn(_machine.Snapshot(Key, now, withWaiters), now, withWaiters);
        }
    }

    /// <summary>Sets the <see cref="Activation"/> unless the actor has one.</summary>
    internal void AttachIfUnattached(IActorActivation activation) =>
        Interlocked.CompareExchange(ref _activation, activation, null);

    private Moment Now() => _table.Now();

    /// <summary>Gets the actor that serves the key if this one has been evicted. An evicted actor is never reused,
    /// because it does not know the tokens of the actors after it. After a migration there is no successor in this
    /// process.</summary>
    private LockActor? Successor_NeedsTurn() => _retired && !_isStopping ? _table.Get(Key, Activation) : null;

    /// <summary>Runs the command of a call within the current turn.</summary>
    /// <returns>Null if <paramref name="answer"/> is set, otherwise the pending call that will be answered
    /// later.</returns>
    private PendingCall<T>? Call_NeedsTurn<TState, T>(
        Func<LockMachine, CallId, TState, Moment, Decision> command,
        TState state,
        ReplyConverter<T> read,
        out Answer answer)
    {
        _hasServed = true;
        _call = new CallId(++_lastCall);
        var room = _spareAnswer ?? new();
        _spareAnswer = null;
        _answer = room;
        Run_NeedsTurn(
            static (machine, it, now) => it.command(machine, it._call, it.state, now),
            (command, state, _call));
        answer = _isOver ? new Answer { Call = _call, Kind = AnswerKind.Unavailable } : room.Value;
        room.Value = default;
        _answer = null;
        _spareAnswer = room;
        var call = _call;
        _call = default;
        if (answer.Kind != default)
        {
            return null;
        }

        var open = new PendingCall<T>(this, read);
        _open.Add(call, open);
        return open;
    }

    /// <summary>Runs a command of the state machine within the current turn.</summary>
    /// <param name="isForRestore">Whether an actor that <see cref="KeepsRestoring"/> runs it too.</param>
    private void Run_NeedsTurn<TState>(
        Func<LockMachine, TState, Moment, Decision> command, TState state, bool isForRestore = false)
    {
        if (_isOver && !(isForRestore && KeepsRestoring))
        {
            return;
        }

        try
        {
            if (!_hasRun)
            {
                // Not in the constructor: another actor of the key may have come and gone since then.
                _hasRun = true;
                _machine.InheritOutcomes(_table.RecentOutcomes.Take(Key, _table.Time.Monotonic()));
                IsRecurring = _machine.Ended is not null;
            }

            var now = Now();
            if (_isOver)
            {
                CarryOutRestore_NeedsTurn(command(_machine, state, now));
                return;
            }

            _recorder.ChargeWaits(_table, Key, _machine, now);
            CarryOut_NeedsTurn(command(_machine, state, now));
        }
        catch (Exception error)
        {
            Fault_NeedsTurn(error);
        }
    }

    /// <summary>Carries out the machine's decisions until it waits for the store or has nothing more to do.</summary>
    private void CarryOut_NeedsTurn(Decision decision)
    {
        while (true)
        {
            foreach (ref readonly var answer in decision.Answers)
            {
                Deliver_NeedsTurn(answer);
            }

            if (decision.Facts.Length > 0)
            {
                _recorder.Record(_table, Key, decision.Facts, _machine.At, isStoreFailing: _cause is not null);
            }

            if (decision.Effect.Verb == StoreVerb.None)
            {
                break;
            }

            _watch.OnStoreCall(decision.Effect);
            var change = CallStore_NeedsTurn(decision.Effect);
            if (!change.IsCompletedSuccessfully)
            {
                AwaitStore_NeedsTurn(change);
                break;
            }

            // The store replied synchronously, so the time is reused. Reading clocks is a third of a lock's cost.
            decision.Return();
            decision = ApplyReply_NeedsTurn(change.Result, _loaded is null ? _machine.At : Now());
        }

        FreeSlot_NeedsTurn();
        if (_drained is not null && !_machine.OwesStore)
        {
            _drained.TrySetResult();
        }

        if (!_isStopping)
        {
            _watch.Update(this, _machine, _table.Store);
        }

        if (_table.ExpiredLeases is { } expired && _machine is { HasCallers: false, IsChanging: false })
        {
            expired.ClearIfExpired(Key);
        }

        if (decision.Deadline < _wakeAt)
        {
            _wakeAt = decision.Deadline;
            _table.WakeAt(this, _wakeAt);
        }
        else if (decision.Deadline == Decision.NoDeadline && _wakeAt != Decision.NoDeadline && !_isEvictable)
        {
            // Most keys are used once, so their timers are removed. A key that is reused keeps its timer entry.
            _wakeAt = Decision.NoDeadline;
            _table.CancelWake(this);
        }

        decision.Return();
        ReportIdle_NeedsTurn();
    }

    private void Deliver_NeedsTurn(in Answer answer)
    {
        if (answer.Call.IsNone)
        {
            if (answer is { Kind: AnswerKind.Recalled, Caller: ILeaseCache keeper })
            {
                // The client's release needs a turn of its own.
                ThreadPool.UnsafeQueueUserWorkItem(
                    static it => it.keeper.Recall(it.Lease), (keeper, answer.Lease), preferLocal: false);
            }
            else if (answer.Caller is ILeaseLossListener client)
            {
                client.OnLost(answer.Lease);
            }
            else if (answer is { Kind: AnswerKind.Granted or AnswerKind.Recalled, Caller: not null })
            {
                Activation?.Push(answer);
            }
        }
        else if (answer.Call == _call)
        {
            _answer!.Value = answer;
        }
        else if (_open.Remove(answer.Call, out var open))
        {
            if (_isHandlingReply && _answered is null)
            {
                _answered = open;
                open.SetResult(answer);
            }
            else
            {
                open.AnswerLater(answer);
            }
        }
    }
}
