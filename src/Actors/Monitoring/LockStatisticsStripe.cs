using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>The activity counters for a subset of all threads. Striping keeps actors from contending for one
/// lock.</summary>
internal sealed class LockStatisticsStripe
{
    private const int Seconds = 512;

    private readonly Lock _gate = new();
    private readonly Second[] _seconds = new Second[Seconds];
    private long _grants;
    private long _expired;
    private long _lost;
    private long _revoked;
    private long _timedOut;
    private long _cancelled;
    private long _dropped;
    private long _rejected;

    public void Count(in Fact fact, TimeSpan now)
    {
        if (fact.Kind == LockEventKind.Granted)
        {
            NoteGrant(now);
        }
        else if (fact.IsLoss)
        {
            NoteLoss(fact, now);
        }
        else if (fact.IsFailure)
        {
            CountFailures(fact.Kind, 1);
        }
    }

    private void NoteGrant(TimeSpan now)
    {
        var at = now.Ticks / TimeSpan.TicksPerSecond;
        lock (_gate)
        {
            _grants++;
            At(at).Grants++;
        }
    }

    private void NoteLoss(in Fact end, TimeSpan now)
    {
        var at = now.Ticks / TimeSpan.TicksPerSecond;
        lock (_gate)
        {
            switch (end.Kind)
            {
                case LockEventKind.Expired:
                    _expired++;
                    break;
                case LockEventKind.Revoked:
                    _revoked++;
                    break;
                default:
                    _lost++;
                    break;
            }

            At(at).Losses++;
        }
    }

    /// <summary>Counts requests that ended without a grant. Other kinds of event are ignored.</summary>
    public void CountFailures(LockEventKind kind, long count)
    {
        lock (_gate)
        {
            _timedOut += kind == LockEventKind.TimedOut ? count : 0;
            _cancelled += kind == LockEventKind.Cancelled ? count : 0;
            _dropped += kind == LockEventKind.Dropped ? count : 0;
            _rejected += kind == LockEventKind.Rejected ? count : 0;
        }
    }

    public void AddTo(LockStatisticsTotals totals)
    {
        lock (_gate)
        {
            totals.Grants += _grants;
            totals.Expired += _expired;
            totals.Lost += _lost;
            totals.Revoked += _revoked;
            totals.Failures = new FailureCounts(
                totals.Failures.TimedOut + _timedOut,
                totals.Failures.Cancelled + _cancelled,
                totals.Failures.Dropped + _dropped,
                totals.Failures.Rejected + _rejected);
            foreach (ref readonly var second in _seconds.AsSpan())
            {
                totals.Add(second.At, second.Grants, second.Losses);
            }
        }
    }

    private ref Second At(long second)
    {
        ref var slot = ref _seconds[second % Seconds];
        if (slot.At != second)
        {
            slot = new Second { At = second };
        }

        return ref slot;
    }

    private struct Second
    {
        public long At;
        public int Grants;
        public int Losses;
    }
}
