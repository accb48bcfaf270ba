using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    private bool _isOver;
    private bool _hasRun;

    /// <summary>Whether the actor has stopped, because it violated an invariant or its key migrated. It then changes
    /// nothing, and forwards each call to its successor or answers <c>Unavailable</c>.</summary>
    public bool IsOver => Volatile.Read(ref _isOver);

    /// <summary>Runs a command of the state machine within the current turn.</summary>
    private void Run_NeedsTurn<TState>(Func<LockMachine, TState, Moment, Decision> command, TState state)
    {
        if (_isOver)
        {
            return;
        }

        try
        {
            if (!_hasRun)
            {
                // Not in the constructor: another actor of the key may have come and gone since then.
                _hasRun = true;
                _machine.Ended = _table.Former.Take(Key, _table.Time.Monotonic());
            }

            Run_NeedsTurn(command(_machine, state, Now()));
        }
        catch (Exception error)
        {
            Fault_NeedsTurn(error);
        }
    }

    /// <summary>Confines a violated invariant to this actor. Its open calls get an unknown outcome, and the next call
    /// reaches a new actor, which loads the key from the lease store.</summary>
    private void Fault_NeedsTurn(Exception error)
    {
        if (_isOver)
        {
            return;
        }

        Volatile.Write(ref _isOver, true);
        Volatile.Write(ref _retired, true);
        _open.Answer(new Answer { Kind = AnswerKind.Unavailable });
        _drained?.TrySetResult();
        EndOutsideWatch_NeedsTurn();
        _table.Monitor.RecordFault(Key, error);
        BackgroundWork.Guard(() => _table.Replace(this), failure => _table.Monitor.RecordFault(Key, failure));
    }
}
