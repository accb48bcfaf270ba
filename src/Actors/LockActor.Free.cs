using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    /// <summary>A free key that remembers nothing stays for so long, for a reader who looks again and again.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    private bool _isAmongFreeKeys;

    /// <summary>Whether it was called, or took the place of an actor that was. Until then it is there for a call that
    /// is on its way, and must not be the first to go.</summary>
    private bool _hasServed;

    /// <summary>Whether the lock is held, waited for or may be held, as far as is known.</summary>
    public bool IsInUse()
    {
        lock (_turn)
        {
            return _machine.IsInUse(_table.Time.Monotonic());
        }
    }

    /// <summary>Tells the table if the key is free; for after a call that was no command.</summary>
    public void ReportIdle()
    {
        lock (_turn)
        {
            _hasServed = true;
            ReportIdle_NeedsTurn();
        }
    }

    /// <summary>Retires the actor if its key is free, and was not taken since the table was told so. A retired actor
    /// hands its calls to the next one of its key.</summary>
    /// <param name="due">When the actor was to have nothing left to remember.</param>
    /// <param name="onRetired">Runs within the turn in which the actor retires.</param>
    /// <returns>False when it stays; the table is told again when the key is free.</returns>
    internal bool TryRetire(TimeSpan due, Action<LockActor> onRetired)
    {
        lock (_turn)
        {
            _isAmongFreeKeys = false;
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
        if (!_hasServed || _isAmongFreeKeys || _retired || _leaves || _open.Count > 0
            || _machine.ForgetsAt(_table.Memory) is var due && due == Decision.NoDeadline)
        {
            return;
        }

        var soonest = _table.Time.Monotonic() + Linger;
        _isAmongFreeKeys = true;
        _table.BecameFree(this, due > soonest ? due : soonest);
    }
}
