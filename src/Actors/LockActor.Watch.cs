using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    private KeyHistory? _history;
    private bool _toldTokensUsedUp;

    /// <summary>Gets whether the lock is held, and the number of its waiters.</summary>
    public (bool Held, int Waiting) Tally()
    {
        lock (_turn)
        {
            return _machine.Tally(_table.Time.Monotonic());
        }
    }

    /// <summary>Gets how long the lock has been held and how long its oldest waiter has waited. Both are zero for locks
    /// with a long-held prefix.</summary>
    internal (TimeSpan Held, TimeSpan Waited) Ages()
    {
        if (_table.IsHeldForLong(Key))
        {
            return default;
        }

        lock (_turn)
        {
            return _machine.Ages(_table.Time.Monotonic());
        }
    }

    /// <summary>Gets the recent events and statistics of the lock, or null if this actor has recorded none.</summary>
    public LockActivity? Activity()
    {
        lock (_turn)
        {
            return _history?.Describe(Key);
        }
    }

    /// <summary>Saves the key's event history for its next actor. Call it just before eviction.</summary>
    public void KeepHistory()
    {
        lock (_turn)
        {
            if (_history is not null)
            {
                _table.Monitor.PutAside(Key, _history);
                _history = null;
            }
        }
    }

    private void Record_NeedsTurn(Decision decision)
    {
        _history ??= _table.Monitor.Begin(Key);
        _table.Monitor.Record(Key, _history, decision.Facts, _machine.At);
        foreach (ref readonly var fact in decision.Facts)
        {
            if (fact.Kind == LockEventKind.Rejected && fact.Token.Value > 0 && !_toldTokensUsedUp)
            {
                _toldTokensUsedUp = true;
                _table.Monitor.RecordTokensUsedUp(Key, fact.Token);
            }
        }
    }
}
