using System.Runtime.CompilerServices;
using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>One lock key: a shell around its <see cref="LockMachine"/> that runs commands one turn at a time, carries
/// changes to the lease store and answers to their callers, and asks to be woken when something is due.</summary>
/// <remarks>Safe to call from any thread. A turn never waits: a store that does not answer at once is waited for
/// outside, and its outcome is a turn of its own.</remarks>
public sealed partial class LockActor : IDeadlineOwner
{
    /// <summary>How long it is remembered how a key's last requests ended: 30 s. Longer than clients go on with a
    /// request that was not answered: HTTP clients 10 s, Orleans clients the 30 s of a call.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    /// <summary>Room for the answer of a turn, which as a field would be a fourth of every actor.</summary>
    [ThreadStatic]
    private static StrongBox<Answer>? _spareAnswer;

    private readonly Lock _turn = new();
    private readonly LockMachine _machine;
    private readonly ActorTable _table;

    /// <summary>Belongs to the index that the actor is in.</summary>
    internal ActorIndexEntry Place;

    private PendingCalls _open;
    private long _lastCall;
    private TimeSpan _wakeAt = Decision.NoDeadline;
    private bool _retired;

    // The call of the turn under way, and its answer if that came within the turn.
    private CallId _call;
    private StrongBox<Answer>? _answer;

    /// <summary>Makes the actor of a key.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="table">The actors of the process.</param>
    internal LockActor(LockKey key, ActorTable table)
    {
        Key = key;
        _table = table;
        var store = table.Store;
        _machine = new LockMachine(table.Limits, table.Fence, store.Linger, store.IsDurable, store.PlacesUnseen)
        {
            Service = table.Service,
            SharesReaders = store.SharesReaders,
            Address = table.Recalls?.Address,
            AsksToLoad = true,
        };
    }

    /// <summary>The lock.</summary>
    public LockKey Key { get; }

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>Where calls for the actor arrive; null for its own process.</summary>
    internal IActorActivation? Address { get; set; }

    /// <summary>Whether it has retired, so that nothing is due any more. Needs no turn.</summary>
    internal bool IsRetired => Volatile.Read(ref _retired);

    /// <summary>Does what is due; called by the table at or after a moment that was asked for.</summary>
    /// <param name="due">That moment. One that was replaced by an earlier one does nothing.</param>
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

    /// <summary>What operators see of the lock.</summary>
    /// <param name="withWaiters">Whether to name the waiters, or only to count them.</param>
    public LockSnapshot Snapshot(bool withWaiters)
    {
        lock (_turn)
        {
            return _machine.Snapshot(Key, _table.Time.Monotonic(), withWaiters);
        }
    }

    private Moment Now() => new(_table.Time.Monotonic(), _table.Time.UnixMicroseconds());

    /// <summary>The actor to ask instead of this one, when this one has retired meanwhile. Never this one again: others
    /// may have come and gone since, and it does not know their tokens. One that left its key has none here. Within a
    /// turn.</summary>
    private LockActor? Successor_NeedsTurn() => _retired && !_leaves ? _table.Get(Key, Address) : null;

    /// <summary>Runs the command of a call within its turn: to its answer, or to the promise of one.</summary>
    private PendingCall<T>? Call_NeedsTurn<TState, T>(
        Func<LockMachine, CallId, TState, Moment, Decision> command, TState state, Reading<T> read, out Answer answer)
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

    /// <summary>Carries out what the machine decided, until it waits for the store or has nothing more to do.</summary>
    private void Run_NeedsTurn(Decision decision)
    {
        while (true)
        {
            foreach (ref readonly var answer in decision.Answers)
            {
                Deliver_NeedsTurn(answer);
            }

            if (decision.Facts.Length > 0)
            {
                Record_NeedsTurn(decision);
            }

            if (decision.Effect.Verb == StoreVerb.None)
            {
                break;
            }

            _queueingVerb = decision.Effect.WaitedFor is null ? StoreVerb.None : decision.Effect.Verb;
            var change = Change_NeedsTurn(decision.Effect);
            if (!change.IsCompletedSuccessfully)
            {
                Follow_NeedsTurn(change);
                break;
            }

            // Answered within the turn, as memory does: it is still the same moment, and clocks cost a third of a lock.
            decision.Return();
            decision = Feed_NeedsTurn(change.Result, _found is null ? _machine.At : Now());
        }

        if (_drained is not null && !_machine.OwesStore)
        {
            _drained.TrySetResult();
        }

        if (!_leaves)
        {
            UpdateOutsideWatch_NeedsTurn();
        }

        if (decision.Deadline < _wakeAt)
        {
            _wakeAt = decision.Deadline;
            _table.WakeAt(this, _wakeAt);
        }
        else if (decision.Deadline == Decision.NoDeadline && _wakeAt != Decision.NoDeadline && !_isAmongFreeKeys)
        {
            // Most keys are used once. One that is used again keeps its place among the deadlines.
            _wakeAt = Decision.NoDeadline;
            _table.LetSleep(this);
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
                // Its release is a turn of its own.
                ThreadPool.UnsafeQueueUserWorkItem(
                    static it => it.keeper.Recall(it.Lease), (keeper, answer.Lease), preferLocal: false);
            }
            else if (answer is { Kind: AnswerKind.Granted or AnswerKind.Recalled, Caller: not null })
            {
                Address?.Push(answer);
            }
        }
        else if (answer.Call == _call)
        {
            _answer!.Value = answer;
        }
        else if (_open.Remove(answer.Call, out var open))
        {
            if (_follows && _answered is null)
            {
                _answered = open;
                open.Take(answer);
            }
            else
            {
                open.AnswerLater(answer);
            }
        }
    }
}
