using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>The callers of one client that wait for one key in its local queues, and what the lock service has yet to
/// learn about them. Its <see cref="WaitReporter"/> guards it.</summary>
internal sealed class LocalBacklog(ReportingClient client, LockKey key)
{
    /// <summary>Less waiting than this is not worth a message once it is over.</summary>
    private static readonly TimeSpan NotableWaiting = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<LocalWaitTimer> _waits = [];
    private int _failed;

    /// <summary>The time that finished waits have spent behind other clients, less all time that was reported.
    /// </summary>
    private TimeSpan _unreported;

    /// <summary>The context of the latest caller.</summary>
    private ICallerContext? _context;

    private TaskCompletionSource? _hidden;

    public ReportingClient Client => client;

    public int Count => _waits.Count;

    /// <summary>Whether the last report had waiters.</summary>
    public bool IsShown { get; private set; }

    public bool IsSending { get; private set; }

    public bool HasNews => Count > 0 || IsShown || _failed > 0 || _unreported >= NotableWaiting;

    public void Add(LocalWaitTimer timer, ICallerContext? context)
    {
        _waits.Add(timer);
        _context = context;
    }

    /// <param name="isKnownToActor">Whether the lock's actor has counted the failure of this wait itself.</param>
    /// <returns>For the last caller, a task that completes when the service no longer shows it.</returns>
    public Task Remove(LocalWaitTimer timer, in LocalWait wait, bool isKnownToActor)
    {
        _waits.Remove(timer);
        _unreported += wait.BehindOthers;
        _failed += wait.HasGivenUp && !isKnownToActor ? 1 : 0;
        return Count == 0 && (IsShown || IsSending)
            ? (_hidden ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task
            : Task.CompletedTask;
    }

    public void OnSent()
    {
        IsSending = false;
        if (!IsShown || Count > 0)
        {
            _hidden?.SetResult();
            _hidden = null;
        }
    }

    public WaitReport TakeReport(TimeSpan now)
    {
        var (longest, waited) = (TimeSpan.Zero, _unreported);
        foreach (var wait in _waits.Select(timer => timer.Read(now)))
        {
            longest = wait.Waited > longest ? wait.Waited : longest;
            waited += wait.BehindOthers;
        }

        var report = new BacklogReport(client.Id, client.Process, Math.Min(Count, BacklogReport.MaxCount), longest)
        {
            Failed = Math.Min(_failed, BacklogReport.MaxCount),
            WaitedForOthers = waited > TimeSpan.Zero ? waited : TimeSpan.Zero,
        };
        _unreported -= waited;
        _failed = 0;
        IsShown = Count > 0;
        IsSending = true;
        return new(key, CallerSummary.Of(report), _context);
    }
}
