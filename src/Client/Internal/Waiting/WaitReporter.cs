using System.Runtime.InteropServices;
using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>Tells the lock service about the callers that wait inside this process. Once a second it sends the backlog
/// of each key, and with every second report the waits that have ended. A backlog is also sent as soon as its last
/// caller has left. Locks without waits and failures cause no message.</summary>
/// <inheritdoc cref="FinishedWaits" path="/param"/>
internal sealed class WaitReporter(
    WaitReport.Sender send, TimeProvider time, Func<ICallerContext?>? captureContext = null)
    : ILocalWaitRecorder, IDisposable
{
    /// <summary>Bounds the messages of a client that is overloaded. The keys with the most waiters are reported.
    /// </summary>
    public const int MaxBacklogs = 100;

    private readonly Lock _gate = new();
    private readonly Dictionary<(ReportingClient, LockKey), LocalBacklog> _backlogs = [];
    private readonly FinishedWaits _finished = new(time, captureContext);
    private ITimer? _timer;
    private bool _isClosed;

    /// <summary>Counts a wait that has ended.</summary>
    public bool Record(in LocalWait wait)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                _finished.Add(wait);
                _timer ??= StartTimer_NeedsLock();
            }

            return false;
        }
    }

    /// <summary>Adds a caller to the backlog of its key.</summary>
    /// <returns>Null if the client is muted.</returns>
    public LocalBacklog? Add(ReportingClient client, LockKey key, LocalWaitTimer timer, ICallerContext? context)
    {
        lock (_gate)
        {
            if (client.IsMuted || _isClosed)
            {
                return null;
            }

            var backlog = CollectionsMarshal.GetValueRefOrAddDefault(_backlogs, (client, key), out _)
                ??= new(client, key);
            backlog.Add(timer, context);
            _timer ??= StartTimer_NeedsLock();
            return backlog;
        }
    }

    /// <inheritdoc cref="LocalBacklog.Remove"/>
    public Task Remove(LocalBacklog backlog, LocalWaitTimer timer, in LocalWait wait, bool isKnownToActor)
    {
        Task hidden;
        Pending[] due;
        lock (_gate)
        {
            hidden = backlog.Remove(timer, wait, isKnownToActor);
            due = TakeLastReport_NeedsLock(backlog);
        }

        Send(due);
        return hidden;
    }

    /// <summary>Sends the waits that have ended, without waiting for that.</summary>
    public void Dispose()
    {
        Pending[] due;
        lock (_gate)
        {
            _isClosed = true;
            _timer?.Dispose();
            due = [.. TakeFinished_NeedsLock()];
        }

        Send(due);
    }

    /// <summary>The timer is not periodic, or a test that advances its clock by days would fire it for each second.
    /// </summary>
    private ITimer? StartTimer_NeedsLock() => _isClosed || (_backlogs.Count == 0 && !_finished.HasNews)
        ? null
        : BackgroundWork.Detach(
            () => time.CreateTimer(_ => OnTick(), null, BacklogReport.Interval, Timeout.InfiniteTimeSpan));

    private void OnTick()
    {
        Pending[] due;
        lock (_gate)
        {
            due = [.. TakeBacklogs_NeedsLock(), .. _finished.IsDue ? TakeFinished_NeedsLock() : []];
        }

        Send(due);

        // A fake clock may advance at each read. With an earlier start, each report would trigger the next one.
        lock (_gate)
        {
            _timer?.Dispose();
            _timer = StartTimer_NeedsLock();
        }
    }

    private IEnumerable<Pending> TakeFinished_NeedsLock() =>
        _finished.TakeReports().Select(static each => new Pending(each.Report, each.OnSent));

    /// <summary>Takes the backlogs that are due to be reported. A backlog has one report in flight at a time, because
    /// no transport keeps the order of calls.</summary>
    private List<Pending> TakeBacklogs_NeedsLock()
    {
        var clocks = _backlogs.Values.Select(static backlog => backlog.Client).Distinct()
            .ToDictionary(static client => client, static client => client.Now());
        var due = _backlogs.Values
            .Where(static backlog => backlog is { HasNews: true, IsSending: false, Client.IsMuted: false })
            .OrderByDescending(static backlog => backlog.Count).Take(MaxBacklogs)
            .Select(backlog => Pending.Of(backlog, clocks[backlog.Client])).ToList();
        foreach (var (id, backlog) in _backlogs)
        {
            if (backlog is { Count: 0, IsSending: false } or { Client.IsMuted: true })
            {
                _backlogs.Remove(id);
            }
        }

        return due;
    }

    /// <returns>Nothing, unless the service shows waiters that have all left.</returns>
    private static Pending[] TakeLastReport_NeedsLock(LocalBacklog backlog) =>
        backlog is { Count: 0, IsShown: true, IsSending: false } ? [Pending.Of(backlog, now: default)] : [];

    private void Send(Pending[] due)
    {
        if (due.Length > 0)
        {
            _ = SendAsync(due).Observed();
        }
    }

    private async Task SendAsync(Pending[] due)
    {
        using var untraced = Untraced.Begin();
        var results = send(Array.ConvertAll(due, static each => each.Report));
        await Task.WhenAll(due.Zip(results, FollowAsync)).ConfigureAwait(false);
    }

    /// <summary>Awaits the outcome of a report. A backlog that is lost is not repeated.</summary>
    private async Task FollowAsync(Pending sent, Task<bool> result)
    {
        var limit = sent.Backlog is null ? Timeout.InfiniteTimeSpan : BacklogReport.Lifetime;
        await ((Task)result.Observed()).WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isDone = !result.IsCompletedSuccessfully || await result.ConfigureAwait(false);
        Pending[] next;
        lock (_gate)
        {
            sent.OnSent(isDone);
            next = sent.Backlog is { } backlog ? TakeLastReport_NeedsLock(backlog) : [];
            _timer ??= StartTimer_NeedsLock();
        }

        Send(next);
    }

    /// <param name="OnSent">Gets whether the report need not be sent again.</param>
    /// <param name="Backlog">Null for the waits that have ended.</param>
    private sealed record Pending(WaitReport Report, Action<bool> OnSent, LocalBacklog? Backlog = null)
    {
        public static Pending Of(LocalBacklog backlog, TimeSpan now) =>
            new(backlog.TakeReport(now), _ => backlog.OnSent(), backlog);
    }
}
