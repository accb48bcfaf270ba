using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>Charges the waiting on one key to its holders, while it happens. Nothing changes between two commands of
/// the machine, so the time between them is charged for each waiter.</summary>
/// <remarks>An actor creates it for its first waiter, and uses it only within its turns.</remarks>
internal sealed class WaitTracker(ProcessMonitor monitor, LockKey key)
{
    /// <summary>A charge visits every holder. Time is therefore collected until it outweighs that work.</summary>
    private static readonly TimeSpan ShortestChargePerHolder = TimeSpan.FromMicroseconds(20);

    private TimeSpan _seenUntil;
    private TimeSpan _uncharged;
    private TimeSpan _loggedAt = TimeSpan.MinValue;
    private BlockingHold _blocking;

    /// <summary>Accounts for the time since the machine's last command. Call it before the next one.</summary>
    public void Charge(LockMachine machine, Moment now)
    {
        var elapsed = now.Monotonic - TimeMath.Later(machine.At.Monotonic, _seenUntil);
        _seenUntil = now.Monotonic;
        var holders = machine.KnownHolders;
        var callers = machine.WaitingRequests + machine.Backlog;
        _uncharged += elapsed;
        using (monitor.Contention.Edit(key, now, out var family))
        {
            // The callers of a backlog add their own time, when their local wait ends.
            family.AddWaiting(elapsed * machine.WaitingRequests);
            if (_uncharged >= ShortestChargePerHolder * (holders.Count - 1))
            {
                ChargeHolders(family, holders, _uncharged * callers, now);
                _uncharged = default;
            }
        }

        _blocking.OnWaited(callers, elapsed);
        LogIfLong(machine.FirstWaiter, callers, now);
    }

    /// <summary>Counts a caller that has left the queue, or its client's queue, without the lock.</summary>
    public void OnWaiterFailed() => _blocking.OnWaiterFailed();

    /// <summary>Returns what is known about a hold that has ended.</summary>
    public BlockingHold OnEnded(BlockingHold ended)
    {
        if (_blocking.IsOf(ended.Name, ended.GrantedAt))
        {
            ended = _blocking;
            _blocking = default;
        }

        return ended;
    }

    /// <summary>The incident of the current hold, or null.</summary>
    public ContentionIncident? Ongoing(Moment now) => _blocking.ToIncident(key, now);

    private void ChargeHolders(KeyFamilyTotals family, IReadOnlyCollection<Holder> holders, TimeSpan waited, Moment now)
    {
        Holder? oldest = null;
        var isStillHeld = false;
        foreach (var holder in holders)
        {
            family.Holders.Add(HolderGroup.Of(holder.Name), waited / holders.Count, default);
            oldest = oldest?.GrantedAt <= holder.GrantedAt ? oldest : holder;
            isStillHeld |= _blocking.IsOf(holder.Name, holder.GrantedAt);
        }

        if (oldest is null)
        {
            family.Holders.Add(HolderGroup.Unknown, waited, default);
        }

        if (!isStillHeld)
        {
            // A hold that ends at another activation has no event here.
            if (Ongoing(now) is { } over)
            {
                family.Add(over);
            }

            _blocking = oldest is null ? default : BlockingHold.Of(oldest);
        }
    }

    /// <summary>One entry stands for all callers that are waiting at that time.</summary>
    private void LogIfLong(Waiter? first, int callers, Moment now)
    {
        var since = first?.Since - first?.Request.WaitedLocally;
        if (since > _loggedAt && now.Monotonic - since.Value is var waited && monitor.LongWaits.IsLong(waited))
        {
            _loggedAt = now.Monotonic;
            monitor.LongWaits.Write(key, first!.Request.Holder, waited, callers, _blocking, now);
        }
    }
}
