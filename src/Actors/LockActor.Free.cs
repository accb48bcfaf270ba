using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    /// <summary>The minimum time for which the actor of a free key stays, so that repeated reads reuse it.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    private bool _isAmongFreeKeys;

    /// <summary>Whether the actor has been called, or has replaced one that was. Until then a call is on its way to it,
    /// so it must not be evicted.</summary>
    private bool _hasServed;

    /// <summary>Whether the lock is held, may be held or has waiters, as far as this actor knows.</summary>
    public bool IsInUse()
    {
        lock (_turn)
        {
            return _machine.IsInUse(_table.Time.Monotonic());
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
