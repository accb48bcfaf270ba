using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>Finds for how long each claim may keep other callers from the lock: until its caller is done, and after a
/// fault for as long as the manual allows.</summary>
internal sealed class Obstacles(World world, History history)
{
    /// <summary>Each abandoned waiter may be granted the lock for a confirm window, until the liveness window has
    /// removed the rest.</summary>
    private static readonly TimeSpan SettleTime =
        LockLimits.Default.LivenessWindow + LockLimits.Default.ConfirmWindow + TimeSpan.FromSeconds(1);

    /// <summary>A lease outlasts its TTL by the allowance for drift, and by up to 0.8 s for each silo that claims it.
    /// </summary>
    private static readonly TimeSpan ExpirySlack = TimeSpan.FromSeconds(2.5);

    /// <summary>How long a client needs for a call in the background.</summary>
    private static readonly TimeSpan BackgroundCall = 2 * History.Lag;

    /// <summary>How long after a burst of readers the journal may omit some.</summary>
    private static readonly TimeSpan HotFor = TimeSpan.FromMilliseconds(300);

    /// <summary>The excuses that end without the expiry of a lease.</summary>
    private static readonly Excuse?[] Brief = [null, Excuse.AbandonedRequest, Excuse.MinHold, Excuse.Cancellation];

    private readonly Outages _outages = new(world);

    public IEnumerable<Obstacle> All => history.Claims.SelectMany(Of).Concat(history.ThirdPartyLocks.Select(
        static held => new Obstacle(held.From, held.Until + History.Lag, Excuse: null) { IsTotal = true }));

    public TimeSpan SettlesAt => All.Where(static each => Brief.Contains(each.Excuse))
        .Select(static each => each.Until).Append(world.Faults.EndsAt).Append(world.MessageFaults.Until).Max();

    public TimeSpan LeasesExpireAt =>
        All.Concat(_outages.GracePeriods).Select(static each => each.Until).Append(SettlesAt).Max();

    private static Obstacle For(Claim claim, TimeSpan until, Excuse? excuse) =>
        new(claim.AskedAt, until, excuse) { Claim = claim };

    /// <summary>A refused try-acquire or resume has never stood in the queue.</summary>
    private static bool HasQueued(Claim claim) =>
        claim.State != ClaimState.Refused || (claim.Options.Wait > TimeSpan.Zero && claim.Saved is null);

    private IEnumerable<Obstacle> Of(Claim claim) =>
        WithoutFaults(claim).Concat(OfCancelledUpgrade(claim)).Concat(AfterFaults(claim)).Concat(AfterDataLoss(claim));

    private IEnumerable<Obstacle> WithoutFaults(Claim claim)
    {
        if (HasQueued(claim))
        {
            yield return For(claim, DoneAt(claim), excuse: null);
        }

        if (KeptUntil(claim) > claim.ReleasedAt)
        {
            yield return For(claim, KeptUntil(claim) + BackgroundCall, Excuse.MinHold);
        }

        if (claim.WasGranted && history.MayBeRevoked(claim, DoneAt(claim))
            && history.Revokes.Exists(revoke => revoke.Caller.Service != claim.Caller.Service))
        {
            yield return For(claim, claim.ValidUntil + ExpirySlack, Excuse.PausedService) with { IsTotal = true };
        }

        if (claim.State == ClaimState.Cancelled)
        {
            yield return For(claim, DoneAt(claim) + BackgroundCall, Excuse.Cancellation);
        }
    }

    /// <summary>An upgrade that was written although its caller had given up lasts as long as its reader.</summary>
    private IEnumerable<Obstacle> OfCancelledUpgrade(Claim claim)
    {
        var latestWrite = DoneAt(claim) + LockLimits.Default.ConfirmWindow;
        return claim is { Reader: { } reader, WasGranted: false }
            && world.Store.Upgrades.Exists(at => at >= claim.AskedAt && at <= latestWrite)
            ? history.Claims.Where(other => other == reader || other.Saved == reader).SelectMany(Of)
                .Select(obstacle => For(claim, obstacle.Until, Excuse.CancelledUpgrade))
            : [];
    }

    private IEnumerable<Obstacle> AfterFaults(Claim claim)
    {
        var faults = FaultsOf(claim);
        var settledAt = SettledAt(claim);
        if (faults is not [])
        {
            // A standby completes a release. Only the late calls at a silo that returns can then be in the way.
            var isReleasedAtStandby = claim.State == ClaimState.Released
                && faults.TrueForAll(fault => _outages.HasStandby(fault, claim.Caller));
            var reason = CachedFor(claim) > TimeSpan.Zero ? Excuse.CachedLease : Excuse.AbandonedRequest;
            var lastCall = isReleasedAtStandby ? BusyUntil(claim) + History.RetryTime : settledAt;
            var firstRecovery = TimeMath.Later(DoneAt(claim), faults.Min(static fault => fault.Until));
            yield return For(claim, lastCall, reason) with { From = DoneAt(claim) };
            yield return For(claim, settledAt, reason) with { From = firstRecovery };
        }

        if (WhyLeaseRemains(claim, faults) is { } excuse)
        {
            // The other holds of a scope renew the lease of one that was left behind.
            var renewedUntil = history.Claims.Where(other => other.WasGranted && other.HasHolderOf(claim))
                .Select(other => DoneAt(other) + other.Options.MinHold).Append(settledAt).Max();
            yield return For(claim, renewedUntil + LongestLeaseOf(claim), excuse);
        }

        if (HasQueued(claim) && history.MayHaveUnknownHolders(claim, BusyUntil(claim)))
        {
            yield return For(claim, settledAt + LongestLeaseOf(claim), Excuse.UnknownHolders) with { IsTotal = true };
        }

        if (history.MakesLockHot(claim) && world.Faults.During(claim.AskedAt, BusyUntil(claim) + HotFor) is not [])
        {
            var lastWrite = world.Faults.AfterQuietTime(BusyUntil(claim), History.Lag);
            yield return For(claim, lastWrite + LongestLeaseOf(claim), Excuse.HotReaders);
        }
    }

    /// <summary>An ended lease comes back only with a replica, or with a process that has had another fault.</summary>
    private IEnumerable<Obstacle> AfterDataLoss(Claim claim)
    {
        foreach (var loss in history.DataLossesOf(claim, SettledAt(claim) + LongestLeaseOf(claim)))
        {
            var recoveredAt = world.Faults.AfterQuietTime(loss.Until, SettleTime);
            var mayReturn = loss.Kind == Switch.Failovers
                || world.Faults.During(claim.AskedAt, recoveredAt).Exists(static fault => !fault.LosesData);
            var obstacle = mayReturn
                ? For(claim, recoveredAt + LongestLeaseOf(claim), Excuse.ReturnedLease)
                : For(claim, recoveredAt, Excuse.AwaitsRestore);
            yield return obstacle with { From = loss.From, IsTotal = true };
        }
    }

    /// <summary>Why the lease of a claim may stay until it expires; null if it may not.</summary>
    private Excuse? WhyLeaseRemains(Claim claim, List<Fault> faults)
    {
        var mayMissCleanup = faults.Exists(static fault => fault.LosesMessages)
            || history.EndOf(claim.Caller.Node) <= world.Faults.AfterQuietTime(BusyUntil(claim), History.Lag);
        var releasesLater = claim.Origin.Options is { MinHold.Ticks: > 0 } or { KeepIdle.Ticks: > 0 };
        return claim.State switch
        {
            ClaimState.Crashed or ClaimState.Detached => Excuse.CrashedHolder,
            ClaimState.NotReleased when faults is not [] => Excuse.UnansweredRelease,
            ClaimState.Released when releasesLater && mayMissCleanup => Excuse.UnansweredRelease,
            ClaimState.Failed or ClaimState.Cancelled when mayMissCleanup => Excuse.LostGrant,
            ClaimState.Failed when claim.Saved is not null || !claim.Caller.HasHandles => Excuse.LostGrant,
            _ => null,
        };
    }

    private TimeSpan DoneAt(Claim claim) => TimeMath.Earlier(claim.DoneAt, world.Simulator.Now);

    private TimeSpan KeptUntil(Claim claim) =>
        claim.WasGranted ? claim.Origin.AnsweredAt + (claim.Origin.Options.MinHold * 1.02) : DoneAt(claim);

    private static TimeSpan CachedFor(Claim claim) => claim.WasGranted ? claim.Options.KeepIdle * 1.01 : TimeSpan.Zero;

    /// <summary>Until when its client may work for a claim in the background, unless a fault delays that.</summary>
    private TimeSpan BusyUntil(Claim claim) =>
        TimeMath.Later(KeptUntil(claim), DoneAt(claim) + CachedFor(claim)) + BackgroundCall;

    private List<Fault> FaultsOf(Claim claim) => world.Faults.During(claim.AskedAt, BusyUntil(claim));

    /// <summary>When the last call of a claim has run, and the provisional grant for that call has ended.</summary>
    private TimeSpan SettledAt(Claim claim) =>
        FaultsOf(claim) is [] ? BusyUntil(claim) : world.Faults.AfterQuietTime(BusyUntil(claim), SettleTime);

    /// <summary>A shared lease lasts for up to twice the longest TTL of its holders.</summary>
    private TimeSpan LongestLeaseOf(Claim claim) => ExpirySlack + (claim.Origin.Mode == LockMode.Exclusive
        ? claim.Ttl * 1.02
        : history.Claims.Where(static other => other.Mode != LockMode.Exclusive).Max(static other => other.Ttl) * 2.04);
}
