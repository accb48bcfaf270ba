namespace LockActors.Simulation.Sharing;

/// <summary>Checks a run against the bounds of docs/reference/SAFETY.md.</summary>
internal sealed class SharingChecker(SharingHistory history)
{
    /// <summary>A few round trips, and the time for which holders join a lease without asking the store.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(0.1);

    /// <summary>How long after an outage a failed call has been repeated.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(3);

    public IEnumerable<(string Rule, TimeSpan At, string Text)> Findings()
    {
        foreach (var each in history.Attempts.Where(static each => each.Handle is not null))
        {
            var at = each.Answered;
            var others = history.Attempts.FindAll(other => other != each && other.Answered <= at && other.HeldUntil > at
                && other.GrantOrder < each.ReleaseOrder && IsProtected(other, at));
            if (IsProtected(each, at) && Conflicts(each, others.FindAll(other => WasCounted(other, each))))
            {
                yield return ("Exclusion", at, $"{each} was granted beside {string.Join(", ", others)}");
            }

            foreach (var (revoked, process) in history.Revokes)
            {
                var due = revoked + (each.Ttl / 3) + Slack;
                if (process == each.Process && at <= revoked && each.HeldUntil > due
                    && !history.WasCutOff(process, revoked - Retry, due) && !history.HasRestart(revoked, due))
                {
                    yield return ("RevokeNoticed", due, $"{each} still holds the lock");
                }
            }

            foreach (var (refused, process) in history.RefusedRestores)
            {
                // A holder that was revoked after its lease had been restored finds out at its next renewal.
                var restart = history.Restarts.FindLast(time => time <= refused);
                if (process == each.Process && at <= refused && each.HeldUntil > refused + Slack
                    && !history.WasCutOff(process, restart - Retry, refused)
                    && !history.Revokes.Exists(revoke => revoke.At >= restart && revoke.At <= refused))
                {
                    yield return ("LossReported", refused + Slack, $"{each} still holds the lock");
                }
            }
        }

        foreach (var each in history.Attempts.Where(each => each.IsRefused && !IsJustified(each)))
        {
            yield return ("JustifiedRefusal", each.Answered, $"{each} was refused");
        }
    }

    private static bool Conflicts(Attempt attempt, List<Attempt> others) =>
        others.Exists(other => other.Mode != attempt.Mode || other.Mode == LockMode.Exclusive)
        || (attempt.Mode == LockMode.Semaphore && others.Count >= attempt.Limit);

    /// <summary>A holder with a higher limit may have got its permit after the store gave the attempt's, if their
    /// acquires overlap. A caller that does not allow mixed limits may also get a permit that its service has kept.
    /// </summary>
    private static bool WasCounted(Attempt holder, Attempt attempt) => holder.Limit <= attempt.Limit
        || (holder.Answered < attempt.Asked && attempt.Limit != SharingProcess.Limit);

    /// <summary>A holder is protected unless it was revoked, or was cut off for most of a grace period.</summary>
    private bool IsProtected(Attempt holder, TimeSpan now) => !WasRevoked(holder, now)
        && !history.Restarts.Exists(at => at >= holder.Asked && at <= now
            && history.WasCutOff(holder.Process, at - Slack, at + Slack)
            && history.WasCutOff(holder.Process, at + (SharingStore.GracePeriod / 2), at + SharingStore.GracePeriod));

    private bool WasRevoked(Attempt holder, TimeSpan now) => history.Revokes.Exists(
        revoke => revoke.Process == holder.Process && revoke.At <= now && holder.Answered <= revoke.At + Slack);

    private bool IsJustified(Attempt refused)
    {
        var (from, until) = (refused.Asked, refused.Answered);
        var others = history.Attempts.FindAll(
            other => other != refused && other.Asked <= until && BlocksUntil(other) >= from);

        // A service pauses for its holders that lost their lease, and shared leases that survive a restart are not
        // joined until they have been renewed.
        return Conflicts(refused, others)
            || others.Exists(other => IsEarlierWaiter(other, refused) && Conflicts(other, [.. others.Except([other])]))
            || others.Exists(other => other.Process == refused.Process && other.Answered <= until && !other.IsRefused
                && (other.HeldUntil < until || WasRevoked(other, until)))
            || others.Exists(other => history.HasRestart(other.Asked, until)
                && (other.Ended < until || history.WasCutOff(other.Process, other.Asked, until)))
            || history.HasRestart(from - SharingStore.GracePeriod - Slack, until)
            || history.WasCutOff(refused.Process, from - Retry, until)
            || history.Returned.Exists(each => each.At <= until && each.Lease.Until + (5 * Slack) >= from
                && !MustRepeatRelease(each.Lease.Owner, each.Released, each.At));
    }

    /// <summary>A request must not pass a waiter of its service, even if only its own limit has room.</summary>
    private static bool IsEarlierWaiter(Attempt waiter, Attempt refused) => waiter.Process == refused.Process
        && waiter.Limit < refused.Limit && waiter.Waits && waiter.Asked <= refused.Asked + Slack
        && waiter.Answered >= refused.Asked;

    /// <summary>Whether a lease that came back was the last one that a running service had released.</summary>
    private bool MustRepeatRelease(Node process, TimeSpan released, TimeSpan restart) =>
        released > TimeSpan.Zero && !process.IsGone && !history.WasCutOff(process, released - Retry, restart + Retry)
        && !history.Attempts.Exists(
            each => each.Process == process && each.Ended > released + Slack && each.Asked <= restart + Slack);

    /// <summary>Until when an attempt may keep other clients out.</summary>
    private TimeSpan BlocksUntil(Attempt attempt)
    {
        var end = attempt.Ended + Slack;
        foreach (var (from, until, process) in history.Outages)
        {
            end = process == attempt.Process && from <= end && until + Retry > end ? until + Retry : end;
        }

        if (!history.Kills.TryGetValue(attempt.Process, out var killed) || killed > end)
        {
            return end;
        }

        // The holders of a process share one lease, which is shortened once it lasts twice as long as they need.
        var ttl = history.Attempts
            .Where(each => each.Process == attempt.Process
                && (each == attempt || each.Ended + Slack >= killed
                    || history.WasCutOff(each.Process, each.Ended - Retry, killed)))
            .Max(static each => each.Ttl);
        return end + (ttl * (attempt.Mode == LockMode.Exclusive ? 1.02 : 2.04));
    }
}
