namespace LockActors.Actors;

/// <summary>Watches for the end of a foreign client's hold, while requests wait for it.</summary>
public sealed partial class LockActor
{
    private IDisposable? _outsideWatch;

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

    private void WatchOutside_NeedsTurn()
    {
        if (_outsideWatch is not null)
        {
            EndOutsideWatch_NeedsTurn();
            return;
        }

        // Before the store is asked, so that one which calls back at once does not begin a second watch.
        _outsideWatch = NoWatch.Instance;
        try
        {
            _outsideWatch = _table.Store.WatchOutside(Key, LookOutside) ?? NoWatch.Instance;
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
