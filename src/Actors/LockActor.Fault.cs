using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    private bool _isOver;
    private bool _hasRun;

    /// <summary>Whether the actor broke an invariant or left its key. It answers every call with <c>Unavailable</c> or
    /// hands it to its successor, and changes nothing any more.</summary>
    public bool IsOver => Volatile.Read(ref _isOver);

    /// <summary>Runs a command of the machine within the turn.</summary>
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
                // Not earlier: another actor of the key may have come and gone since this one was made.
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

    /// <summary>A broken invariant costs this actor, not its process, and not its key for good: open calls are answered
    /// with an unknown outcome, and the next call starts a fresh actor, which learns from the lease store what is
    /// held.</summary>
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
