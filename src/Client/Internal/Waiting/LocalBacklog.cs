using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>The callers of one client that wait for one key in its local queues, and what the lock service has yet to
/// learn about them. Its <see cref="BacklogReporter"/> guards it.</summary>
internal sealed class LocalBacklog(LockKey key)
{
    /// <summary>Less waiting than this is not worth a message once it is over.</summary>
    private static readonly TimeSpan NotableWaiting = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<LocalWaitTimer> _waits = [];
    private int _failed;

    /// <summary>The time that finished waits have spent behind other clients, less all time that was reported.
    /// </summary>
    private TimeSpan _unreported;

    public LockKey Key => key;

    public int Count => _waits.Count;

    /// <summary>The context of the latest caller, which the application's call filters admit.</summary>
    public ICallerContext? Context { get; private set; }

    /// <summary>Whether the last report had waiters.</summary>
    public bool IsShown { get; private set; }

    public bool IsSending { get; set; }

    public bool HasNews => Count > 0 || IsShown || _failed > 0 || _unreported >= NotableWaiting;

    public void Add(LocalWaitTimer timer, ICallerContext? context)
    {
        _waits.Add(timer);
        Context = context;
    }

    /// <param name="isKnownToActor">Whether the lock's actor has counted the failure of this wait itself.</param>
    public void Remove(LocalWaitTimer timer, in LocalWait wait, bool isKnownToActor)
    {
        _waits.Remove(timer);
        _unreported += wait.BehindOthers;
        _failed += wait.HasGivenUp && !isKnownToActor ? 1 : 0;
    }

    public BacklogReport TakeReport(long clientId, string process, TimeSpan now)
    {
        var (longest, waited) = (TimeSpan.Zero, _unreported);
        foreach (var wait in _waits.Select(timer => timer.Read(now)))
        {
            longest = wait.Waited > longest ? wait.Waited : longest;
            waited += wait.BehindOthers;
        }

        var report = new BacklogReport(clientId, process, Math.Min(Count, BacklogReport.MaxCount), longest)
        {
            Failed = Math.Min(_failed, BacklogReport.MaxCount),
            WaitedForOthers = waited > TimeSpan.Zero ? waited : TimeSpan.Zero,
        };
        _unreported -= waited;
        _failed = 0;
        IsShown = Count > 0;
        return report;
    }
}
