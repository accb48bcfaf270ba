namespace LockActors.Simulation.Swarm;

/// <summary>The rules for a holder that is told that it has no lock: promises 6, 10 and 11.</summary>
internal sealed class LossRules(World world, History history)
{
    /// <summary>A release gives up after this time. It is not static, because the options draw a random id, and a type
    /// initializer would take that from the ids of whichever run comes first.</summary>
    private readonly TimeSpan _cleanupTimeout = new Client.LockClientOptions().CleanupTimeout;

    private readonly Outages _outages = new(world);

    private TimeSpan Now => world.Simulator.Now;

    /// <summary>The service has refused a renewal, or no renewal has succeeded in time.</summary>
    public void CheckLoss(Claim claim)
    {
        var hasExpired = Now >= claim.ValidUntil - History.Lag;
        var excuse = ExcuseOfDenial(claim) ?? (hasExpired ? ExcuseOfExpiry(claim) : null);
        var text = $"{claim} has lost its lock, which was valid until {claim.ValidUntil.TotalSeconds:0.000}";
        world.Report.AddUnlessExcused(excuse, RuleOf(claim), text);
    }

    public void CheckDeniedRelease(Claim claim)
    {
        if (Now < claim.ValidUntil - History.Lag && claim.LostAt > claim.ReleasedAt && claim.Caller.IsRunning)
        {
            // A release waits for a silent silo until that is dead, or for a few attempts if its caller has no handle.
            // A repeated release of a saved lock cannot be told from that of another handle.
            var faults = world.Faults.During(claim.ReleasedAt, Now);
            var mayBeRepeated = faults is not [];
            var hasGivenUp = Now - claim.ReleasedAt > _cleanupTimeout * 0.98 || !claim.Caller.HasHandles
                || faults.Exists(static fault => fault.Kind == Switch.SiloKills);
            world.Report.AddUnlessExcused(
                mayBeRepeated && hasGivenUp ? Excuse.UnansweredRelease
                : mayBeRepeated && claim.Saved is not null ? Excuse.ReleaseOfSavedLock
                : ExcuseOfDenial(claim),
                Rule.ReleaseSucceeds,
                $"{claim} was told at its release that it held no lock");
        }
    }

    public void CheckDeniedResume(Claim resume)
    {
        if (resume.Saved is { State: ClaimState.Detached } saved && Now < saved.ValidUntil - History.Lag)
        {
            world.Report.AddUnlessExcused(ExcuseOfDenial(saved), RuleOf(saved), $"{saved} could not be resumed");
        }
    }

    /// <summary>Why a service may deny that a claim holds the lock, although it is valid.</summary>
    public Excuse? ExcuseOfDenial(Claim claim)
    {
        if (history.MayBeRevoked(claim, Now))
        {
            return Excuse.Revoke;
        }

        var losses = history.DataLossesOf(claim, Now);
        if (losses is [])
        {
            return null;
        }

        var faults = world.Faults.During(claim.Origin.AskedAt - History.RetryTime, Now);
        return claim.Caller.Service is { } process
            ? faults.Exists(fault => fault.Victim == process) ? Excuse.LeaseNotRestored : null
            : faults.Exists(static fault => fault.Kind is Switch.SiloKills or Switch.Shutdowns) ? Excuse.LostWithItsSilo
            : null;
    }

    /// <summary>A holder renews when a third of its TTL is over.</summary>
    private Excuse? ExcuseOfExpiry(Claim claim)
    {
        var from = Engine.TimeMath.Earlier(Now, claim.DetachAskedAt) - claim.Ttl;
        return _outages.Of(claim.Caller, from, Now, isAcquire: false).FirstOrDefault()?.Excuse
            ?? (claim.Options.Ttl * 2 / 3 < Outages.FailoverTime && world.Faults.During(from, Now) is not []
                ? Excuse.SlowFailover
                : null);
    }

    private Rule RuleOf(Claim claim) => world.Faults.During(claim.Origin.AskedAt, Now)
        .Exists(static fault => fault.Kind is Switch.SiloKills or Switch.Shutdowns or Switch.Deactivations)
        ? Rule.Durability
        : Rule.Isolation;
}
