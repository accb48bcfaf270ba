using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Watches for the end of a foreign client's hold, while requests wait for it.</summary>
public sealed partial class LockActor
{
    private IDisposable? _outsideWatch;

    /// <summary>The verb of the store call under way if it puts a waiter into the store's wait queue.</summary>
    private StoreVerb _queueingVerb;

    /// <summary>Whether such a call has ended while there was no watch, whose end would leave that queue.</summary>
    private bool _isQueuedUnwatched;

    /// <summary>A watch lasts from one holder outside to the next: the place in the store's line ends with it.
    /// </summary>
    private bool NeedsOutsideWatch =>
        _machine.WaitsForOutside || (_outsideWatch is not null && _machine.MayWaitForOutside);

    /// <summary>Another process wants the lock, whose lease may be idle here.</summary>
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

        // Before the store is asked, so that one which calls back at once does not begin a second watch.
        _outsideWatch = NullKeyWatch.Instance;
        try
        {
            _outsideWatch = _table.Store.WatchOutside(Key, LookOutside) ?? NullKeyWatch.Instance;
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            // The watch is a hint; the actor looks now and then without it.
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
            // As with its beginning: a hint that is done without.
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
