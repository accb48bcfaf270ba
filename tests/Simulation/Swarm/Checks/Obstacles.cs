using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>Finds for how long each claim may keep other callers from the lock: until its caller is done, and after a
/// fault for as long as the manual allows.</summary>
internal sealed class Obstacles(World world, History history)
{
    /// <summary>Each abandoned waiter may be granted the lock for a confirm window, until the liveness window has removed
    /// the rest.</summary>
    private static readonly TimeSpan SettleTime =
        LockLimits.Default.LivenessWindow + LockLimits.Default.ConfirmWindow + TimeSpan.FromSeconds(1);

    /// <summary>A lease outlasts its TTL by the allowance for drift, and by up to 0.8 s for each silo that claims it.
    /// </summary>
    private static readonly TimeSpan ExpirySlack = TimeSpan.FromSeconds(2.5);

    private readonly Outages _outages = new(world);

    public IEnumerable<Obstacle> All => history.Claims.SelectMany(Of)
        .Concat(history.ThirdPartyLocks.Select(static held => new Obstacle(held.From, held.Until + History.Lag, null) { IsTotal = true }));

    public TimeSpan SettlesAt => All.Where(static each => each.Excuse is null || each.Excuse == Excuse.AbandonedRequest
            || each.Excuse == Excuse.MinHold || each.Excuse == Excuse.Cancellation)
        .Select(static each => each.Until).Append(world.Faults.EndsAt).Append(world.MessageFaults.Until).Max();

    public TimeSpan LeasesExpireAt => 
        All.Concat(_outages.GracePeriods).Select(static each => each.Until).Append(SettlesAt).Max();

    private IEnumerable<Obstacle> Of(Claim claim)
    {
        var (askedAt, doneAt) = (claim.AskedAt, TimeMath.Earlier(claim.DoneAt, world.Simulator.Now));
        var isRefusedTry = claim is { State: ClaimState.Refused, Options.Wait.Ticks: 0 } or { State: ClaimState.Refused, Saved: not null };
        if (!isRefusedTry)
        {
            yield return new(askedAt, doneAt, null) { Claim = claim };
        }

        // The client may go on working for the claim in the background.
        var keptUntil = claim.WasGranted ? claim.Origin.AnsweredAt + (claim.Origin.Options.MinHold * 1.02) : doneAt;
        var cachedFor = claim.WasGranted ? claim.Options.KeepIdle * 1.01 : TimeSpan.Zero;
        var busyUntil = TimeMath.Later(keptUntil, doneAt + cachedFor) + (2 * History.Lag);
        if (keptUntil > claim.ReleasedAt)
        {
            yield return For(keptUntil + (2 * History.Lag), Excuse.MinHold);
        }

        if (claim.State == ClaimState.Cancelled)
        {
            yield return For(doneAt + (2 * History.Lag), Excuse.Cancellation);
        }

        if (claim is { Reader: { } reader, WasGranted: false }
            && world.Store.Upgrades.Exists(at => at >= askedAt && at <= doneAt + LockLimits.Default.ConfirmWindow))
        {
            foreach (var obstacle in Of(reader).Concat(history.Claims.Where(other => other.Saved == reader).SelectMany(Of)))
            {
                yield return For(obstacle.Until, Excuse.CancelledUpgrade);
            }
        }

        var faults = world.Faults.During(askedAt, busyUntil);
        var settledAt = faults is [] ? busyUntil : world.Faults.AfterQuietTime(busyUntil, SettleTime);
        if (faults is not [])
        {
            // A standby completes a release, so only the late calls at a silo that returns can still be in the way.
            var isReleasedAtStandby = claim.State == ClaimState.Released && faults.TrueForAll(fault => _outages.HasStandby(fault, claim.Caller));
            var reason = cachedFor > TimeSpan.Zero ? Excuse.CachedLease : Excuse.AbandonedRequest;
            yield return For(isReleasedAtStandby ? busyUntil + History.RetryTime : settledAt, reason) with { From = doneAt };
            yield return For(settledAt, reason) with { From = TimeMath.Later(doneAt, faults.Min(static fault => fault.Until)) };
        }

        var expiresAt = settledAt + LongestLeaseOf(claim);
        if (WhyLeaseRemains(claim, faults, busyUntil) is { } excuse)
        {
            // The other holds of a scope renew the lease of one that was left behind.
            var renewedUntil = history.Claims.Where(other => other.WasGranted && other.HasHolderOf(claim))
                .Select(other => TimeMath.Earlier(other.DoneAt, world.Simulator.Now) + other.Options.MinHold)
                .Append(settledAt).Max();
            yield return For(renewedUntil + LongestLeaseOf(claim), excuse);
        }

        if (!isRefusedTry && history.MayHaveUnknownHolders(claim, busyUntil))
        {
            yield return For(expiresAt, Excuse.UnknownHolders) with { IsTotal = true };
        }

        foreach (var loss in history.DataLossesOf(claim, expiresAt))
        {
            var recoveredAt = world.Faults.AfterQuietTime(loss.Until, SettleTime);
            var mayReturn = loss.Kind == Switch.Failovers
                || world.Faults.During(askedAt, recoveredAt).Exists(static fault => !fault.LosesData);
            yield return new(loss.From, recoveredAt + (mayReturn ? LongestLeaseOf(claim) : TimeSpan.Zero), mayReturn ? Excuse.ReturnedLease : Excuse.AwaitsRestore)
            {
                Claim = claim,
                IsTotal = true,
            };
        }

        Obstacle For(TimeSpan until, Excuse reason) => new(askedAt, until, reason) { Claim = claim };
    }

    /// <summary>Why the lease of a claim may stay until it expires; null if it may not.</summary>
    private Excuse? WhyLeaseRemains(Claim claim, List<Fault> faults, TimeSpan busyUntil)
    {
        var hasEnded = history.Ends.GetValueOrDefault(claim.Caller.Node, TimeMath.Never) <= world.Faults.AfterQuietTime(busyUntil, History.Lag);
        var losesMessages = faults.Exists(static fault => fault.LosesMessages);
        var releasesLater = claim.Origin.Options is { MinHold.Ticks: > 0 } or { KeepIdle.Ticks: > 0 };
        return claim.State switch
        {
            ClaimState.Crashed or ClaimState.Detached => Excuse.CrashedHolder,
            ClaimState.NotReleased when faults is not [] => Excuse.UnansweredRelease,
            ClaimState.Released when releasesLater && (hasEnded || losesMessages) => Excuse.UnansweredRelease,
            ClaimState.Failed or ClaimState.Cancelled when hasEnded || losesMessages => Excuse.LostGrant,
            ClaimState.Failed when claim.Saved is not null || !claim.Caller.HasHandles => Excuse.LostGrant,
            _ => null,
        };
    }

    /// <summary>A shared lease lasts for up to twice the longest TTL of its holders.</summary>
    private TimeSpan LongestLeaseOf(Claim claim) => ExpirySlack + (claim.Origin.Mode == LockMode.Exclusive
        ? claim.Ttl * 1.02
        : history.Claims.Where(static other => other.Mode != LockMode.Exclusive).Max(static other => other.Ttl) * 2.04);
}
