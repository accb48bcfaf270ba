using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>The calls of a run, and the questions about them that several rules ask.</summary>
internal sealed class History(World world)
{
    /// <summary>A few messages and store calls.</summary>
    public static readonly TimeSpan Lag = TimeSpan.FromMilliseconds(100);

    /// <summary>How long after a fault a failed call has been repeated.</summary>
    public static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(3);

    public List<Claim> Claims { get; } = [];

    public List<Revoke> Revokes { get; } = [];

    public List<(TimeSpan From, TimeSpan Until)> ThirdPartyLocks { get; } = [];

    /// <summary>When each process has ended.</summary>
    public Dictionary<Node, TimeSpan> Ends { get; } = [];

    /// <summary>The claims whose holders may rely on the lock now.</summary>
    public IEnumerable<Claim> Holders => Claims.Where(claim => claim.State switch
    {
        ClaimState.Held when !claim.Caller.Node.IsFrozen => claim.Held!.ValidFor > TimeSpan.Zero,

        // The client releases the lock of a grain that is deactivated before its detach has completed.
        ClaimState.Detaching when claim.Caller is { IsRunning: false, Node.IsFrozen: false } =>
            claim.Held!.ValidFor > TimeSpan.Zero,
        ClaimState.Held or ClaimState.Detaching or ClaimState.Detached => Now < claim.ValidUntil && Now < claim.LostAt,
        _ => false,
    });

    /// <summary>Whether a client may give one lease to several callers in turn.</summary>
    public bool PassesLeasesOn => world.Settings.Has(Switch.Handoffs) || world.Settings.Has(Switch.Caching);

    private TimeSpan Now => world.Simulator.Now;

    public TimeSpan EndOf(Node process) => Ends.GetValueOrDefault(process, TimeMath.Never);

    /// <summary>Whether a revoke may have ended the lease of a claim by some moment.</summary>
    public bool MayBeRevoked(Claim claim, TimeSpan at) => Revokes.Exists(revoke =>
    {
        if (revoke.AskedAt > at)
        {
            return false;
        }

        // A client passes a lease on for as long as it is valid, and other holders may join a shared one.
        var isOwnLease = !PassesLeasesOn && claim.Origin is { Mode: LockMode.Exclusive };
        var leaseBegan = claim.Origin.AskedAt - (PassesLeasesOn ? claim.Ttl : TimeSpan.Zero);
        return isOwnLease && revoke.Token is { } token
            ? claim.Token == token
            : revoke.AnsweredAt > at || leaseBegan <= EndOf(revoke);
    });

    /// <summary>The data losses between the acquire of a claim and some moment, or just before that acquire, which its
    /// service may not have noticed yet.</summary>
    public List<Fault> DataLossesOf(Claim claim, TimeSpan until) =>
        world.Faults.During(claim.Origin.AskedAt - RetryTime, until).FindAll(static fault => fault.LosesData);

    /// <summary>Whether a silo may have loaded the lease of a claim without knowing its holders.</summary>
    public bool MayHaveUnknownHolders(Claim claim, TimeSpan until)
    {
        if (!claim.Origin.SharesLease)
        {
            return false;
        }

        // A shared lease may be older than the claim.
        var faults = world.Faults.During(claim.Origin.AskedAt - (2 * LockRequest.DefaultTtl), until);
        return faults.Exists(static fault => !fault.IsOfStore)
            && (world.Settings.Has(Switch.OwnStore) || faults.Exists(static fault => fault.LosesData));
    }

    /// <summary>Whether a reader is one of at least 100 that have asked within 100 ms.</summary>
    public bool MakesLockHot(Claim claim) => world.Settings.Has(Switch.HotReaders) && claim.Mode == LockMode.Shared
        && Claims.Count(other => other.Mode == claim.Mode && (other.AskedAt - claim.AskedAt).Duration() <= Lag) >= 100;

    /// <summary>When the last copy of a revoke has run, and its removal has been written.</summary>
    private TimeSpan EndOf(Revoke revoke) => world.Faults.During(revoke.AskedAt, revoke.AnsweredAt + Lag) is []
        ? revoke.AnsweredAt + Lag
        : world.Faults.AfterQuietTime(revoke.AnsweredAt, RetryTime);
}
