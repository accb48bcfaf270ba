using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Limits the waiting time that each API key may report. A limit for each report is not enough, because the
/// history adds them up, and its sums would overflow. Thread-safe.</summary>
internal sealed class ReportedWaitBudget(TimeProvider time)
{
    /// <summary>How many callers may wait all the time. A day of that is a hundredth of what a sum can hold.</summary>
    public const int MaxWaiters = 100_000;

    /// <summary>How far reports may be ahead of that rate, because a wait is reported only when it ends.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();

    /// <summary>When the whole budget of each API key is available again.</summary>
    private readonly Dictionary<string, TimeSpan> _fullAt = new(StringComparer.Ordinal);

    public bool TryTake(ApiKeyEntry caller, CallerSummary summary)
    {
        var cost = TimeSpan.FromSeconds(SecondsIn(summary) / MaxWaiters);
        var name = ApiKeyIdentityComparer.NameOf(caller);
        var now = time.Monotonic();
        lock (_gate)
        {
            var from = _fullAt.TryGetValue(name, out var known) && known > now ? known : now;
            var fullAt = from + cost;
            if (fullAt - now > Burst)
            {
                return false;
            }

            _fullAt[name] = fullAt;
            return true;
        }
    }

    /// <summary>The most waiting that any part of a report claims.</summary>
    private static double SecondsIn(CallerSummary summary)
    {
        var (totals, backlog) = (summary.Totals, summary.Backlog);
        double[] claims =
        [
            totals.TimeWaited.TotalSeconds,
            totals.Holders.Sum(static holder => holder.WaitCaused.TotalSeconds),
            totals.Wait.Buckets.Concat(totals.FailedWait.Buckets).Sum(static it => it.From.TotalSeconds * it.Count),
            backlog?.WaitedForOthers.TotalSeconds ?? 0,
            (backlog?.Count + backlog?.Failed ?? 0) * BacklogReport.Interval.TotalSeconds,
        ];
        return claims.Max();
    }
}
