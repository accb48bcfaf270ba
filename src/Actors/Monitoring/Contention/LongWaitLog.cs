using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Actors.Monitoring;

/// <summary>Logs long waits with their blockers, at most ten times a minute. Thread-safe.</summary>
internal sealed partial class LongWaitLog(ILogger? log, TimeSpan threshold)
{
    public static readonly TimeSpan DefaultThreshold = TimeSpan.FromSeconds(5);

    private const int PerMinute = 10;

    private readonly Lock _gate = new();
    private TimeSpan _minuteEnds = TimeSpan.MinValue;
    private int _written;
    private int _skipped;

    public static void Validate(TimeSpan threshold, string name) =>
        OptionRanges.Require(threshold, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1), name);

    public bool IsLong(TimeSpan waited) => waited >= threshold;

    /// <summary>Logs on the thread pool, because a logger may block and an actor must not.</summary>
    public void Write(LockKey key, HolderName waiter, TimeSpan waited, int waiting, BlockingHold blocker, Moment now)
    {
        if (log is null || TryAdmit(now.Monotonic) is not { } skipped)
        {
            return;
        }

        var name = waiter.IsNone ? HolderGroup.Unnamed : waiter.Value;
        var trace = blocker.TraceId ?? "none";
        ThreadPool.UnsafeQueueUserWorkItem(
            _ => BackgroundWork.Guard(
                () => LongWait(log, name, waited, key, blocker.DisplayName, trace, waiting, skipped),
                static _ => { }),
            null);
    }

    [LoggerMessage(5008, LogLevel.Information,
        "{Waiter} has waited {Waited} for lock {Key}. Holder: {Holder}; its trace: {HolderTraceId}; callers waiting: "
        + "{Waiting}; earlier long waits not logged: {Skipped}.",
        EventName = nameof(LongWait))]
    private static partial void LongWait(
        ILogger log,
        LoggedName waiter,
        TimeSpan waited,
        LoggedName key,
        LoggedName holder,
        string holderTraceId,
        int waiting,
        int skipped);

    /// <returns>How many entries were skipped since the last one, or null if this one is skipped too.</returns>
    private int? TryAdmit(TimeSpan now)
    {
        lock (_gate)
        {
            if (now >= _minuteEnds)
            {
                _minuteEnds = now + TimeSpan.FromMinutes(1);
                _written = 0;
            }

            var skipped = _skipped;
            _skipped = ++_written > PerMinute ? skipped + 1 : 0;
            return _skipped > 0 ? null : skipped;
        }
    }
}
