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
    private TimeSpan? _awaitedSince;
    private TimeSpan _uncharged;
    private TimeSpan _loggedAt = TimeSpan.MinValue;
    private BlockingHold _blocking;
    private RecentBlockers _blockers;
    private ReportedBacklogs? _backlogs;

    /// <summary>The callers that wait inside clients; null if there are none. A lock without a holder or a request has
    /// none, whatever was last reported.</summary>
    public ReportedBacklogs? BacklogsOf(LockMachine machine, TimeSpan now) =>
        machine.HasCallers && _backlogs?.At(now).Callers > 0 ? _backlogs : null;

    /// <summary>Since when the lock has had waiters without a notable gap. The first may have come with the machine's
    /// last command.</summary>
    public TimeSpan AwaitedSince(LockMachine machine) =>
        machine.At.Monotonic < _seenUntil + BacklogReport.Lifetime ? _awaitedSince ?? machine.At.Monotonic
            : machine.At.Monotonic;

    /// <summary>Accounts for the time since the machine's last command. Call it before the next one.</summary>
    public void Charge(LockMachine machine, Moment now)
    {
        var elapsed = now.Monotonic - TimeMath.Later(machine.At.Monotonic, _seenUntil);
        _awaitedSince = AwaitedSince(machine);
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
                ChargeHolders(family, holders, callers, now);
                _uncharged = default;
            }
        }

        _blocking.OnWaited(callers, elapsed);
        var backlogs = BacklogsOf(machine, now.Monotonic);
        _blocking.AddWaiting(elapsed * (backlogs?.BlockedCallers ?? 0));
        if (machine.FirstWaiter is { Request: var request } first)
        {
            LogIfLong(request.Holder, first.Since - request.WaitedLocally, callers + (backlogs?.Callers ?? 0), now);
        }
    }

    /// <summary>Shows the callers inside a client, without charging their time.</summary>
    /// <inheritdoc cref="ReportedBacklogs.Replace" path="/returns"/>
    public TimeSpan? Show(BacklogReport report, TimeSpan now) => (_backlogs ??= new()).At(now).Replace(report, now);

    /// <summary>Shows the callers inside a client, and accounts for them since its previous report.</summary>
    public void Charge(LockMachine machine, BacklogReport report, Moment now)
    {
        Charge(machine, now);
        var sincePrevious = now.Monotonic - Show(report, now.Monotonic);
        using (monitor.Contention.Edit(key, now, out var family))
        {
            _blockers.Charge(family.Holders, report.WaitedForOthers, now.Monotonic);
        }

        var held = now.Monotonic - _blocking.GrantedAt;
        if (sincePrevious is null)
        {
            var unseen = new[] { report.LongestWait, held, BacklogReport.Interval }.Min();
            _blocking.AddWaiting(unseen * ReportedBacklogs.BlockedIn(report));
        }

        // A younger hold may have begun after the failures.
        var failed = held >= (sincePrevious ?? BacklogReport.Interval) ? report.Failed : 0;
        var requests = machine.WaitingRequests + machine.Backlog;
        _blocking.OnReport(requests + _backlogs!.BlockedCallers, failed);
        LogIfLong(report.Process, now.Monotonic - report.LongestWait, requests + _backlogs.Callers, now);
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

    private void ChargeHolders(KeyFamilyTotals family, IReadOnlyCollection<Holder> holders, int callers, Moment now)
    {
        Holder? oldest = null;
        var isStillHeld = false;
        foreach (var holder in holders)
        {
            ChargeGroup(family, HolderGroup.Of(holder.Name), _uncharged / holders.Count, callers, now);
            oldest = oldest?.GrantedAt <= holder.GrantedAt ? oldest : holder;
            isStillHeld |= _blocking.IsOf(holder.Name, holder.GrantedAt);
        }

        if (oldest is null && callers > 0)
        {
            ChargeGroup(family, HolderGroup.Unknown, _uncharged, callers, now);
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

    private void ChargeGroup(KeyFamilyTotals family, ReadOnlySpan<char> group, TimeSpan time, int callers, Moment now)
    {
        family.Holders.Add(group, time * callers, default);
        if (callers > 0)
        {
            _blockers.Add(group, time, now.Monotonic);
        }
    }

    /// <summary>One entry stands for all callers that are waiting at that time.</summary>
    private void LogIfLong(HolderName waiter, TimeSpan since, int callers, Moment now)
    {
        if (since > _loggedAt && now.Monotonic - since is var waited && monitor.LongWaits.IsLong(waited))
        {
            _loggedAt = now.Monotonic;
            monitor.LongWaits.Write(key, waiter, waited, callers, _blocking, now);
        }
    }
}
