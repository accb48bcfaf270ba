using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>The safety rules, which each grant and each renewal must keep: promises 1 to 3.</summary>
internal sealed class GrantRules(World world, History history)
{
    private readonly StoredHolderRule _stored = new(world, history);

    private TimeSpan Now => world.Simulator.Now;

    /// <summary>A grant whose validity is over when it arrives promises nothing. But a resume after a release must not
    /// return a handle at all.</summary>
    public void Check(Claim grant)
    {
        if (grant.Held!.ValidFor > TimeSpan.Zero)
        {
            CheckExclusion(grant);
            if (grant.Saved is null)
            {
                CheckMinHolds(grant);
                CheckToken(grant);
            }
        }

        if (grant.Saved is not null)
        {
            CheckResumption(grant);
        }
    }

    public void CheckThirdPartyLock()
    {
        foreach (var holder in history.Holders)
        {
            Report(Rule.Exclusion, holder, holder, $"a third-party client took the key beside {holder}");
        }
    }

    public void CheckValidity(Claim claim, TimeSpan validFor)
    {
        // A holder that joins a lease, or finds it again after a fault, may get the longer TTL of that lease.
        var hasOwnTtl = !claim.Origin.SharesLease && world.Faults.IsEmpty && !history.PassesLeasesOn;
        if (hasOwnTtl && validFor > (claim.Ttl * 0.99) - TimeSpan.FromMicroseconds(1999))
        {
            world.Report.Add(Rule.Validity, $"{claim} is valid for {validFor} of {claim.Ttl}");
        }

        if (world.Store.Lease is { } lease && lease.Token.Value == claim.Token
            && claim.Caller.Node.EndOf(validFor) > Now + lease.Left)
        {
            world.Report.AddUnlessExcused(
                history.DataLossesOf(claim, Now) is not [] ? Excuse.AwaitsRestore
                : history.MayBeRevoked(claim, Now) ? Excuse.Revoke
                : null,
                Rule.Validity,
                $"{claim} is valid for {validFor}, but the store keeps its lease only for {lease.Left}");
        }

        CheckStored(claim);
        CheckRenewalAfterRevoke(claim);
    }

    private void CheckStored(Claim claim)
    {
        if (_stored.FindGap(claim) is { } gap)
        {
            var excuse = world.Store.IsInGracePeriod ? Excuse.GracePeriod
                : IsRestoreDelayed(claim) ? Excuse.LeaseNotRestored
                : history.Holders.Select(other => ExcuseOf(claim, other)).OfType<Excuse>().FirstOrDefault();
            world.Report.AddUnlessExcused(excuse, Rule.Stored, $"{claim} is valid, but the store has {gap}");
        }
    }

    /// <summary>Whether a fault still delays the restore of a lost lease. A process without a server could then be
    /// granted the lock, even if this run has none.</summary>
    private bool IsRestoreDelayed(Claim claim)
    {
        var losses = history.DataLossesOf(claim, Now);
        var isStoreSilent = losses.Exists(loss => loss.Until > Now)
            || world.Faults.During(Now - History.Lag, Now).Exists(static fault => fault.Kind == Switch.StoreStalls);
        var isProcessFailing = world.Faults.During(Now - History.RetryTime, Now).Exists(KeepsFromRestoring);
        return losses.Exists(loss => isStoreSilent || (isProcessFailing && HaveAllRestorersFailed(claim, loss)));
    }

    /// <summary>Validity counts from before a renewal was sent, so its end shows when that was.</summary>
    private void CheckRenewalAfterRevoke(Claim claim)
    {
        var longestRenewal = TimeMath.Later(claim.Ttl, (claim.LongestValidity * 1.01) + Checker.SampleInterval);
        var renewedAt = claim.ValidUntil - longestRenewal;
        var revoke = history.Revokes.Find(revoke => revoke.HasSucceeded && revoke.Token == claim.Token
            && claim.AnsweredAt < revoke.AskedAt && renewedAt > revoke.AnsweredAt + History.Lag);
        if (revoke is not null)
        {
            world.Report.AddUnlessExcused(
                history.DataLossesOf(claim, Now) is [] ? null : Excuse.RevokeUndone,
                Rule.RevokeNoticed,
                $"{claim} was renewed after its revoke at {revoke.AnsweredAt.TotalSeconds:0.000}");
        }
    }

    private void CheckExclusion(Claim grant)
    {
        var others = history.Holders.Where(other => !grant.HasHolderOf(other)).ToList();
        if (history.ThirdPartyLocks.Exists(held => held.Until > Now))
        {
            Report(Rule.Exclusion, grant, grant, $"{grant} was granted beside a third-party client");
        }

        if (grant.MayHoldWith(others))
        {
            return;
        }

        var entitled = others.FindAll(other => ExcuseOf(grant, other) is null);
        var rival = grant.MayHoldWith(entitled)
            ? others.Except(entitled).First()
            : entitled.Find(grant.ConflictsWith) ?? entitled[0];
        var rule = (grant.Mode, rival.Mode) switch
        {
            (LockMode.Semaphore, LockMode.Semaphore) => Rule.Permits,
            (LockMode.Upgradeable, LockMode.Upgradeable) => Rule.OneUpgradeable,
            _ => Rule.Exclusion,
        };
        Report(rule, grant, rival, $"{grant} was granted beside {string.Join(" and ", others)}");
    }

    private void CheckMinHolds(Claim grant)
    {
        foreach (var kept in history.Claims.Where(other => other is { State: ClaimState.Released, Reader: null }
            && Now < EarliestGrantOf(other) + (other.Options.MinHold * 0.98) && grant.ConflictsWith(other)))
        {
            Report(Rule.MinHold, grant, kept, $"{grant} was granted within the MinHold of {kept}");
        }
    }

    /// <summary>The earliest time at which the store can have granted a lock. A fault may delay the answer by any time.
    /// </summary>
    private TimeSpan EarliestGrantOf(Claim claim) => world.Faults.During(claim.AskedAt, claim.AnsweredAt) is []
        ? TimeMath.Later(claim.AskedAt, claim.AnsweredAt - History.Lag)
        : claim.AskedAt;

    private void CheckToken(Claim grant)
    {
        var grants = history.Claims.Where(static other => other is { WasGranted: true, Saved: null });
        foreach (var earlier in grants.Except([grant]))
        {
            var isSameHolder = grant.HasHolderOf(earlier) && grant.Reader is null;
            var mayShareToken = isSameHolder || (grant.IsReader && earlier.IsReader);
            if (grant.Token == earlier.Token && !mayShareToken)
            {
                Report(Rule.TokensDiffer, grant, grant, $"{grant} has the token of {earlier}");
            }
            else if (grant.Token < earlier.Token && earlier.ValidUntil > earlier.AnsweredAt
                && (grant.ConflictsWith(earlier) || grant.Mode == LockMode.Exclusive))
            {
                Report(Rule.TokensRise, grant, grant, $"{grant} came after {earlier}");
            }
        }

        if (grant.IsReader && !history.Claims.Exists(static other => other.Mode == LockMode.Upgradeable)
            && history.Holders.FirstOrDefault(other => other.IsReader && other.Token != grant.Token) is { } reader)
        {
            Report(Rule.ReadersToken, grant, reader, $"{grant} reads beside {reader}");
        }
    }

    private void CheckResumption(Claim resume)
    {
        var released = history.Claims.Find(
            other => other.Origin == resume.Origin && other.State == ClaimState.Released);
        if (released is not null && resume.Options.ReentrancyScope.IsNone
            && resume.Origin.AnsweredAt + resume.Origin.Options.MinHold + History.Lag < released.ReleasedAt)
        {
            var excuse = history.MayHaveUnknownHolders(resume, Now) ? Excuse.ResumeAmongUnknownHolders
                : history.DataLossesOf(resume, Now) is not [] ? Excuse.ReturnedLease
                : null;
            world.Report.AddUnlessExcused(excuse, Rule.Resumption, $"{resume} was resumed after its release");
        }
    }

    private void Report(Rule rule, Claim grant, Claim rival, string text) =>
        world.Report.AddUnlessExcused(ExcuseOf(grant, rival), rule, text);

    private Excuse? ExcuseOf(Claim grant, Claim rival) =>
        history.MayBeRevoked(grant, Now) || history.MayBeRevoked(rival, Now) ? Excuse.Revoke
        : IsResumedAmongUnknownHolders(grant) || IsResumedAmongUnknownHolders(rival) ? Excuse.ResumeAmongUnknownHolders
        : HadNoRestorer(grant) || HadNoRestorer(rival) ? Excuse.LeaseNotRestored
        : null;

    private bool IsResumedAmongUnknownHolders(Claim claim) =>
        claim is { Saved: not null, Mode: LockMode.Semaphore or LockMode.Upgradeable }
        && history.MayHaveUnknownHolders(claim, Now);

    /// <summary>The cases of "When a lease is not restored" in docs/stores/REDIS.md.</summary>
    private bool HadNoRestorer(Claim claim) => history.DataLossesOf(claim, Now).Exists(loss =>
        HaveAllRestorersFailed(claim, loss) && (claim.Caller.Service is not null || MayGrantBeforeRestore(loss)));

    private bool HaveAllRestorersFailed(Claim claim, Fault loss)
    {
        var faults = world.Faults.During(loss.From, RestoredAt(loss)).FindAll(KeepsFromRestoring);
        return claim.Caller.Service is not null
            ? HasFailed(claim.Origin.Caller.Node)
            : SilosBefore(loss).All(silo => HasFailed(silo.Node));

        bool HasFailed(Node process) =>
            history.EndOf(process) <= RestoredAt(loss) || faults.Exists(fault => fault.Victim == process);
    }

    /// <summary>Silos that keep running wait for each other, so only another process can grant the lock meanwhile.
    /// </summary>
    private bool MayGrantBeforeRestore(Fault loss) =>
        world.Settings.Has(Switch.DirectCallers) || world.Settings.Has(Switch.ThirdPartyLocks)
        || SilosBefore(loss).Any(silo => history.EndOf(silo.Node) <= RestoredAt(loss));

    private IEnumerable<SiloProcess> SilosBefore(Fault loss) =>
        world.Cluster.Silos.Where(silo => silo.HostsLocks && silo.StartedAt < loss.From);

    private static TimeSpan RestoredAt(Fault loss) => loss.Until + (2 * History.RetryTime);

    private static bool KeepsFromRestoring(Fault fault) =>
        fault is { Victim: not null, IsOfMessage: false, Kind: not Switch.Deactivations };
}
