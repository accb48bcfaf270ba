using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Watches the store while requests wait for a lock that is held elsewhere.</summary>
public sealed partial class LockActor
{
    private IDisposable? _outsideWatch;

    /// <summary>The verb of the store call under way if it puts a waiter into the store's wait queue.</summary>
    private StoreVerb _queueingVerb;

    /// <summary>Whether such a call completed while there was no watch. Only the end of a watch leaves that
    /// queue.</summary>
    private bool _isQueuedUnwatched;

    /// <summary>A watch continues from one external holder to the next, because ending it gives up the position in the
    /// store's wait queue.</summary>
    private bool NeedsOutsideWatch =>
        _machine.WaitsForOutside || (_outsideWatch is not null && _machine.MayWaitForOutside);

    /// <summary>Reports that another process requests the lock, whose lease may be cached here.</summary>
    internal void OnWantedOutside()
    {
        lock (_turn)
        {
            Run_NeedsTurn(static (machine, _, now) => machine.WantedOutside(now), 0);
        }
    }

    private void NoteQueued_NeedsTurn(in StoreReply reply) =>
        _isQueuedUnwatched |= _outsideWatch is null && _queueingVerb != StoreVerb.None
            && (reply.Outcome == StoreOutcome.Done
                ? _queueingVerb == StoreVerb.Extend
                : reply.Refusal.Kind == StoreRefusalKind.HeldByOther);

    private void UpdateOutsideWatch_NeedsTurn()
    {
        // A waiter that gave up during that call must leave the queue too, or the next release would reserve the lock
        // for it.
        if (_outsideWatch is null && (NeedsOutsideWatch || (_isQueuedUnwatched && !_machine.IsAwaited)))
        {
            BeginOutsideWatch_NeedsTurn();
        }

        if (_outsideWatch is not null && !NeedsOutsideWatch)
        {
            EndOutsideWatch_NeedsTurn();
        }
    }

    private void BeginOutsideWatch_NeedsTurn()
    {
        _isQueuedUnwatched = false;

        // Set first, so that a store which calls back synchronously does not start a second watch.
        _outsideWatch = NullKeyWatch.Instance;
        try
        {
            _outsideWatch = _table.Store.WatchOutside(Key, LookOutside) ?? NullKeyWatch.Instance;
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            // The watch is only a hint. The actor polls without it.
        }
    }

    private void EndOutsideWatch_NeedsTurn()
    {
        var watch = _outsideWatch;
        _outsideWatch = null;
        try
        {
            watch?.Dispose();
        }
        catch (Exception)
        {
            // The watch is only a hint, so a failure to end it is harmless.
        }
    }

    private void LookOutside()
    {
        lock (_turn)
        {
            Run_NeedsTurn(static (machine, _, now) => machine.OutsideEnded(now), 0);
        }
    }
}
