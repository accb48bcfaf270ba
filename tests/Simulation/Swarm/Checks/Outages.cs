namespace LockActors.Simulation.Swarm;

/// <summary>Finds the times in which the manual does not promise that a caller reaches its lock. The failure of one
/// silo is no such time if a standby can serve the caller.</summary>
internal sealed class Outages(World world)
{
    /// <summary>How long a switch to a standby takes at most, after repeated pauses or a cut from the store.</summary>
    public static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(7);

    /// <summary>The grace period, and the polls that begin and end it.</summary>
    private static readonly TimeSpan GraceTime = Stores.RedisConnection.GracePeriodLength + TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LongGraceTime = LockRequest.DefaultTtl * 1.05;

    public IEnumerable<Obstacle> GracePeriods => world.Faults.During(TimeSpan.Zero, TimeSpan.MaxValue)
        .Where(static fault => fault.LosesData).Select(GracePeriodOf);

    public IEnumerable<Obstacle> Of(Caller caller, TimeSpan from, TimeSpan until, bool isAcquire)
    {
        foreach (var fault in world.Faults.During(from - AftermathOf(caller), until))
        {
            if (ExcuseOf(fault, caller, isAcquire) is { } excuse)
            {
                yield return new(fault.From, fault.Until + AftermathOf(caller), excuse);
            }
        }

        foreach (var grace in GracePeriods.Where(each => isAcquire && each.Overlaps(from, until)))
        {
            yield return grace;
        }
    }

    /// <summary>A grace period lasts until every silent silo has restored its leases. After a silo has left, it lasts
    /// until the leases of that silo have expired.</summary>
    private Obstacle GracePeriodOf(Fault loss)
    {
        var restoredAt = world.Faults.AfterQuietTime(loss.Until, GraceTime);
        var hasLostSilo = world.Faults.During(loss.From - LongGraceTime, restoredAt)
            .Exists(static fault => fault.Kind is Switch.SiloKills or Switch.Shutdowns);
        return new(loss.From, restoredAt + (hasLostSilo ? LongGraceTime : TimeSpan.Zero), Excuse.GracePeriod);
    }

    /// <summary>A call that a fault has swallowed ends with its timeout. That is Orleans' own for the grain's methods,
    /// and outlasts the long poll over HTTP.</summary>
    private static TimeSpan AftermathOf(Caller caller) => History.RetryTime + TimeSpan.FromSeconds(caller.Kind switch
    {
        CallerKind.Protocol => 30,
        CallerKind.Http => 25,
        _ => 0,
    });

    private Excuse? ExcuseOf(Fault fault, Caller caller, bool isAcquire)
    {
        var isOfProcess = fault.Kind is not (Switch.StoreCuts or Switch.LookupStalls);
        var hitsCaller = fault.Victim == caller.Node;
        var hitsServer = caller.Servers.Any(server => server == fault.Victim || server == fault.Peer);
        return fault switch
        {
            { IsOfStore: true } => Excuse.StoreUnavailable,
            { Kind: Switch.ThirdPartyLocks or Switch.Deactivations } => null,
            { Kind: Switch.RepeatedMessages or Switch.AnyActivation } => null,
            _ when hitsCaller && isOfProcess && (fault.Peer is null || fault.IsOfMessage) => Excuse.CallerCutOff,
            _ when caller.Kind == CallerKind.Direct => hitsCaller ? Excuse.StoreUnavailable : null,
            _ when fault.IsOfMessage || (hitsServer && isOfProcess) => Excuse.CallerCutOff,
            { Kind: Switch.LoadShedding } when isAcquire => Excuse.LoadShedding,
            _ when !hitsCaller && !IsSilo(fault.Victim) => null,
            _ => HasStandby(fault, caller) ? null : Excuse.NoStandby,
        };
    }

    private bool IsSilo(Node? process) => world.Cluster.Silos.Exists(silo => silo.Node == process);

    /// <summary>A standby needs a second silo with lock grains that has not failed itself, and a store that has lost no
    /// data.</summary>
    public bool HasStandby(Fault fault, Caller caller) =>
        caller.Kind is not (CallerKind.Protocol or CallerKind.Direct) && !world.Settings.Has(Switch.NoStandbys)
        && world.Cluster.Hosts > 1 && fault is { Kind: not Switch.SiloCuts, IsOfMessage: false, IsOfStore: false }
        && !world.Faults.During(fault.From - FailoverTime, fault.Until).Exists(other =>
            other.LosesData || (other.Victim != fault.Victim && !other.IsOfMessage && IsSilo(other.Victim)));
}
