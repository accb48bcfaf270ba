using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>The rules for a caller that does not get the lock, or gets it late: promises 4, 6, 7 and 9.</summary>
internal sealed class RefusalRules(World world, History history, Obstacles obstacles)
{
    /// <summary>An application's own store and a quorum send no notifications, so the waiters of another lock service
    /// poll them, every 2 s at least.</summary>
    private readonly TimeSpan _healthyPatience = TimeSpan.FromSeconds(
        world.Settings.Store is StoreKind.Own or StoreKind.Redlock && world.Settings.Has(Switch.DirectCallers)
            ? 2.2
            : 0.5);

    private readonly List<Obstacle> _obstacles = [.. obstacles.All];
    private readonly Outages _outages = new(world);

    public void Check()
    {
        var answered = history.Claims.Where(static claim => claim.Saved is null && claim.AnsweredAt < TimeMath.Never);
        foreach (var claim in answered)
        {
            var around = _obstacles.FindAll(each => each.Concerns(claim));
            if (claim.State == ClaimState.Refused)
            {
                world.Report.Refusals++;
                CheckRefusal(claim, around);
            }

            CheckProgress(claim, around);
        }
    }

    /// <summary>If the other claims do not fit together, one of them waits, and a request must not pass it.</summary>
    private static bool KeepOut(Claim claim, List<Obstacle> around)
    {
        var others = around.Select(static each => each.Claim!);
        return around.Exists(static each => each.IsTotal) || others.Append(claim).Any(one => !one.FitsBeside(others));
    }

    private void CheckRefusal(Claim claim, List<Obstacle> around)
    {
        if (OuterHoldOf(claim) is { } outer && outer.HeldUntil > claim.AnsweredAt)
        {
            var excuse = history.MayBeRevoked(outer, claim.AnsweredAt)
                ? Excuse.Revoke
                : around.Find(static each => each.IsTotal)?.Excuse ?? ExcuseOfTimeout(claim);
            world.Report.AddUnlessExcused(
                excuse, Rule.Reentry, $"{claim} was refused beside {outer}", claim.AnsweredAt);
            return;
        }

        var present = around.FindAll(static each => each.Excuse is null);
        if (!KeepOut(claim, present))
        {
            world.Report.AddUnlessExcused(
                ExcuseOfRefusal(claim, present, around),
                RuleOfRefusal(claim),
                $"{claim} was refused; {Stored(claim)}",
                claim.AnsweredAt);
        }
    }

    private Excuse? ExcuseOfRefusal(Claim claim, List<Obstacle> present, List<Obstacle> around)
    {
        var counted = present.ToList();
        foreach (var obstacle in around.Except(present).OrderBy(static each => each.Until))
        {
            counted.Add(obstacle);
            if (KeepOut(claim, counted))
            {
                return obstacle.Excuse;
            }
        }

        return around.Exists(each => history.MayBeRevoked(each.Claim!, claim.AnsweredAt)) ? Excuse.Revoke
            : ExcuseOfTimeout(claim);
    }

    /// <summary>A wait may end in an outage, but a try-acquire must not be refused for one.</summary>
    private Excuse? ExcuseOfTimeout(Claim claim) => claim.Options.Wait == TimeSpan.Zero
        ? null
        : _outages.Of(claim.Caller, claim.AskedAt, claim.AnsweredAt, isAcquire: true)
            .FirstOrDefault(outage => outage.Until >= claim.AnsweredAt)?.Excuse;

    /// <summary>The hold of the claim's scope that was there when it asked, and stayed longest.</summary>
    private Claim? OuterHoldOf(Claim claim) => claim.Reader is not null ? null : history.Claims
        .Where(other => other.HasHolderOf(claim) && other.WasGranted && other.AnsweredAt < claim.AskedAt)
        .MaxBy(static other => other.HeldUntil);

    /// <summary>Names the promise by what has kept the caller out.</summary>
    private Rule RuleOfRefusal(Claim claim) => claim.StoredAtAnswer is not { } lease ? Rule.JustifiedRefusal
        : history.Claims.Exists(other => other.WasGranted && other.Token == lease.Token.Value) ? Rule.ReleaseFrees
        : Rule.NoOrphanedLease;

    private static string Stored(Claim claim) => claim.StoredAtAnswer is { } lease
        ? $"the store had token {lease.Token.Value} for {lease.Left.TotalSeconds:0.0} s more"
        : "the store had no lease";

    private void CheckProgress(Claim claim, List<Obstacle> around)
    {
        var until = TimeMath.Earlier(claim.AnsweredAt, claim.AskedAt + claim.Options.Wait);
        if (OuterHoldOf(claim) is { } outer && !history.MayBeRevoked(outer, until))
        {
            var total = around.FindAll(static each => each.IsTotal);
            CheckWait(Rule.Reentry, claim, TimeMath.Earlier(until, outer.HeldUntil), total);
        }

        // Other waiters do not count, or the waiters of a free lock would excuse each other.
        CheckWait(Rule.Progress, claim, until,
        [
            .. around.Where(static each => each is not { Excuse: null, Claim.WasGranted: false }).Select(each =>
                each is { Excuse: null, Claim: { } holder } && !MayGetGrantLate(holder)
                    ? each with { From = holder.AnsweredAt }
                    : each),
        ]);
    }

    /// <summary>Requires that a claim has never waited for long without an obstacle.</summary>
    private void CheckWait(Rule rule, Claim claim, TimeSpan until, List<Obstacle> around)
    {
        var isHealthy = world.Faults.During(claim.AskedAt - Outages.FailoverTime, until) is [];
        var patience = isHealthy ? _healthyPatience : Outages.FailoverTime;
        var counted = around.FindAll(static each => each.Excuse is null);
        if (FindGap(claim.AskedAt, until, counted, patience) is not { } since)
        {
            return;
        }

        var outages = _outages.Of(claim.Caller, claim.AskedAt, until, isAcquire: true);
        foreach (var obstacle in around.Except(counted).Concat(outages).ToList())
        {
            counted.Add(obstacle);
            if (FindGap(claim.AskedAt, until, counted, patience) is not { } later)
            {
                world.Report.Count(obstacle.Excuse!);
                return;
            }

            since = later;
        }

        world.Report.Add(rule, $"{claim} could have had the lock from {since.TotalSeconds:0.000} on", until);
    }

    /// <summary>Whether a holder may have had the lock long before it knew.</summary>
    private bool MayGetGrantLate(Claim holder) =>
        _outages.Of(holder.Caller, holder.AskedAt, holder.AnsweredAt, isAcquire: false).Any();

    /// <returns>The start of the first time without an obstacle that is longer than the patience; null if none is.
    /// </returns>
    private static TimeSpan? FindGap(TimeSpan from, TimeSpan until, List<Obstacle> blocks, TimeSpan patience)
    {
        foreach (var block in blocks.OrderBy(static each => each.From))
        {
            if (TimeMath.Earlier(block.From, until) - from > patience)
            {
                return from;
            }

            from = TimeMath.Later(from, block.Until);
        }

        return until - from > patience ? from : null;
    }
}
