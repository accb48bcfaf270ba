using LockActors.Client;
using LockActors.Engine;
using Orleans.Serialization.Invocation;

namespace LockActors.Simulation.Swarm;

/// <summary>Records what callers ask for and are told, and checks the eleven promises on that history. It uses no
/// decision of the product, so that no mistake is made in both.</summary>
internal sealed class Checker
{
    /// <summary>How often the validity of the holders is read.</summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(250);

    private readonly World _world;
    private readonly History _history;
    private readonly GrantRules _grants;
    private readonly LossRules _losses;
    private readonly Obstacles _obstacles;

    public Checker(World world)
    {
        _world = world;
        _history = new(world);
        _grants = new(world, _history);
        _losses = new(world, _history);
        _obstacles = new(world, _history);
        world.Ended += OnEnded;
    }

    public IEnumerable<Claim> Holders => _history.Holders;

    /// <summary>When the faults are over, and abandoned requests have ended.</summary>
    public TimeSpan SettlesAt => _obstacles.SettlesAt;

    /// <summary>When the leases that faults may have left behind have expired too.</summary>
    public TimeSpan LeasesExpireAt => _obstacles.LeasesExpireAt;

    private TimeSpan Now => _world.Simulator.Now;

    /// <param name="reader">The claim that it upgrades, if any.</param>
    public Claim OnAsked(Caller caller, AcquireOptions options, Claim? reader = null) =>
        Add(new(caller, options, Now) { Reader = reader });

    public void OnGranted(Claim claim, HeldLock held)
    {
        claim.State = ClaimState.Held;
        claim.AnsweredAt = Now;
        claim.Held = held;
        claim.Token = held.Token;
        _world.Report.Grants++;
        _world.Trail?.Add($"{claim} HOLDS the lock for {held.ValidFor.TotalSeconds:0.000} s");
        if ((claim.Reader ?? claim.Saved) is { State: ClaimState.Held or ClaimState.Detached } before)
        {
            before.State = ClaimState.Continued;
            before.DoneAt = Now;
        }

        KeepReading(claim);
        _grants.Check(claim);
    }

    /// <param name="failure">Null if it was refused.</param>
    public void OnNotGranted(Claim claim, Exception? failure)
    {
        claim.State = failure switch
        {
            null => ClaimState.Refused,
            OperationCanceledException => ClaimState.Cancelled,
            _ => ClaimState.Failed,
        };
        claim.AnsweredAt = claim.DoneAt = Now;
        claim.StoredAtAnswer = _world.Store.Lease;
        _world.Trail?.Add($"{claim} is {claim.State}");
    }

    public void OnRepeated(Claim claim, bool isSameGrant, string answer)
    {
        if (!isSameGrant)
        {
            _world.Report.AddUnlessExcused(
                _losses.ExcuseOfDenial(claim), Rule.SameGrant, $"{claim} has repeated its request, and got {answer}");
        }
    }

    /// <summary>Reads the validity of a holder. A paused one is left alone, because reading makes its client act.
    /// </summary>
    public void Read(Claim claim)
    {
        if (claim is not { State: ClaimState.Held, Caller.Node.IsFrozen: false } || claim.LostAt <= Now)
        {
            return;
        }

        var wasSignalled = claim.Held!.IsLossSignalled;
        if (claim.Held.ValidFor is { Ticks: > 0 } validFor)
        {
            claim.ValidUntil = TimeMath.Later(claim.ValidUntil, claim.Caller.Node.EndOf(validFor));
            claim.LongestValidity = TimeMath.Later(claim.LongestValidity, validFor);
            _grants.CheckValidity(claim, validFor);
            return;
        }

        // The timer of a process that has just resumed may not have run yet.
        var dueAt = Now - (History.Lag / 10);
        if (!wasSignalled && claim.AnsweredAt < claim.ValidUntil && claim.ValidUntil < dueAt
            && !_world.Faults.During(dueAt, Now).Exists(fault => fault.Victim == claim.Caller.Node))
        {
            _world.Report.Add(Rule.LossSignalled, $"the LostToken of {claim} has not fired at the end of its validity");
        }

        OnLost(claim);
    }

    /// <summary>The client releases the locks of a grain that has been deactivated, which only their handles show. They
    /// cannot be read during a pause.</summary>
    public void OnPausing(Node process) =>
        _history.Claims.FindAll(claim => claim.Caller.Node == process && !claim.Caller.IsRunning).ForEach(Read);

    public void OnLost(Claim claim)
    {
        _world.Trail?.Add($"{claim} is told that it has LOST the lock");
        if (claim is { State: ClaimState.Held, Caller.IsRunning: true } && claim.LostAt == TimeMath.Never)
        {
            _losses.CheckLoss(claim);
        }

        claim.LostAt = TimeMath.Earlier(claim.LostAt, Now);
    }

    public void OnReleasing(Claim claim)
    {
        _world.Trail?.Add($"{claim} releases");
        Read(claim);
        claim.State = ClaimState.Releasing;
        claim.ReleasedAt = Now;
    }

    public void OnReleased(Claim claim, bool wasHeld)
    {
        _world.Trail?.Add($"{claim} has released: {wasHeld}");
        claim.State = wasHeld ? ClaimState.Released : ClaimState.NotReleased;
        claim.DoneAt = Now;
        if (!wasHeld)
        {
            _losses.CheckDeniedRelease(claim);
        }
    }

    public void OnDetaching(Claim claim)
    {
        Read(claim);
        claim.State = ClaimState.Detaching;
        claim.DetachAskedAt = Now;
    }

    public void OnDetached(Claim claim, bool isDetached)
    {
        _world.Trail?.Add($"{claim} has detached: {isDetached}");
        claim.State = isDetached ? ClaimState.Detached : ClaimState.Held;
        claim.DoneAt = isDetached ? Now : TimeMath.Never;

        // Its lease may expire.
        _world.Log.ExpectWarnings();
    }

    public Claim OnResuming(Caller caller, Claim saved) =>
        Add(new(caller, saved.Options with { MinHold = default, KeepIdle = default }, Now) { Saved = saved });

    public void OnResumed(Claim resume, HeldLock? held, Exception? failure)
    {
        if (held is not null)
        {
            OnGranted(resume, held);
            return;
        }

        OnNotGranted(resume, failure);
        if (failure is null)
        {
            _losses.CheckDeniedResume(resume);
        }
    }

    public Revoke OnRevoking(Caller caller, long? token)
    {
        _world.Trail?.Add($"{caller} REVOKES {token}");
        _world.Log.ExpectWarnings();
        _history.Revokes.Add(new(caller, token, Now));
        return _history.Revokes[^1];
    }

    public void OnRevoked(Revoke revoke, RevokeOutcome outcome)
    {
        _world.Trail?.Add($"{revoke.Caller} has revoked: {outcome}");
        revoke.AnsweredAt = Now;
        revoke.HasSucceeded = outcome == RevokeOutcome.Revoked;
    }

    public void OnShown(Caller caller, bool isFree, TimeSpan askedAt)
    {
        if (isFree && Holders.FirstOrDefault(holder => holder.AnsweredAt < askedAt) is { } holder)
        {
            _world.Report.AddUnlessExcused(
                _losses.ExcuseOfDenial(holder), Rule.Shown, $"{caller} was shown a free lock beside {holder}");
        }
    }

    public void OnThirdPartyLock(TimeSpan ttl)
    {
        _history.ThirdPartyLocks.Add((Now, Now + ttl));
        _grants.CheckThirdPartyLock();
    }

    /// <summary>A broken invariant is a finding even if the caller retries.</summary>
    public void OnResponse(Response response)
    {
        if (response.Exception is { } error
            and not (OrleansException or TimeoutException or UnauthorizedAccessException))
        {
            _world.Report.Add(Rule.NoError, $"a grain has thrown {error}");
        }
    }

    /// <summary>Checks the rules that need to know how every claim has ended.</summary>
    public void ReviewHistory()
    {
        new RefusalRules(_world, _history, _obstacles).Check();
        new OrderRule(_world, _history).Check();
    }

    private Claim Add(Claim claim)
    {
        _world.Trail?.Add(
            $"{claim} ASKS, TTL {claim.Options.Ttl.TotalSeconds:0.0}, {claim.Options.Permits} permit(s), "
            + $"MinHold {claim.Options.MinHold.TotalSeconds:0.0}, KeepIdle {claim.Options.KeepIdle.TotalSeconds:0.0}");
        _history.Claims.Add(claim);
        return claim;
    }

    /// <summary>Reads a holder now, and again for as long as it holds the lock.</summary>
    private void KeepReading(Claim claim)
    {
        Read(claim);
        if (claim.State is ClaimState.Held or ClaimState.Detaching && claim.LostAt > Now)
        {
            _world.Simulator.After(SampleInterval, () => KeepReading(claim));
        }
    }

    private void OnEnded(Node process)
    {
        _history.Ends[process] = Now;
        foreach (var claim in _history.Claims.Where(claim => claim.Caller.Node == process && claim.DoneAt > Now))
        {
            claim.State = ClaimState.Crashed;
            claim.AnsweredAt = TimeMath.Earlier(claim.AnsweredAt, Now);
            claim.DoneAt = Now;
        }

        foreach (var revoke in _history.Revokes.Where(revoke => revoke.Caller.Node == process))
        {
            revoke.AnsweredAt = TimeMath.Earlier(revoke.AnsweredAt, Now);
        }
    }
}
