using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis;
using LockActors.Redis.Redlock;
using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>The product's own Redis store or Redlock store with its Lua scripts, on simulated servers.</summary>
internal sealed class ScriptedStore : Store
{
    private readonly World _world;
    private readonly SimulatedRedis[] _masters;

    public ScriptedStore(World world, int masters)
    {
        _world = world;
        var hasReplica = masters == 1 && world.Settings.Has(Switch.Failovers);
        _masters = [.. Enumerable.Range(1, masters).Select(number => new SimulatedRedis(world, number, hasReplica))];
        Servers = [.. _masters.Select(static master => master.Access)];
        foreach (var master in _masters)
        {
            master.Written += before => NoteUpgrade(LeaseIn(before), LeaseIn(master.Lock));
        }
    }

    public override List<ServerAccess> Servers { get; }

    /// <summary>A lock is taken until a majority of the masters is free. A restarted one has no vote.</summary>
    public override RestoredLease? Lease
    {
        get
        {
            var voters = _masters is [_] ? _masters : Array.FindAll(_masters, IsVoter);
            return voters.Select(static master => LeaseIn(master.Lock)).OrderByDescending(static lease => lease?.Left)
                .ElementAt(voters.Length - ((_masters.Length / 2) + 1));
        }
    }

    public override RestoredLease[] Leases => _masters is [var only] ? only.Load().ToStoredState().Leases : OfQuorum();

    public override bool IsInGracePeriod => _masters is [{ IsInGracePeriod: true }];

    public override ILeaseStore Connect(Node process)
    {
        var connections = _masters.Select(master => new SimulatedMultiplexer(_world, process, master).Connection);
        var options = new RedisLeaseOptions
        {
            Connections = [.. connections.Select(static each => (Func<IConnectionMultiplexer>)(() => each))],
        };
        return RedisLeaseStores.Create(options, process, _world.Log);
    }

    public override void Restart(TimeSpan downtime, bool keepsOlderData)
    {
        _masters[0].Stop();
        _world.Simulator.After(downtime, () => _masters[0].Start(keepsOlderData));
    }

    public override bool TakeFromOutside(TimeSpan ttl)
    {
        var isFree = Array.TrueForAll(_masters, static master => master.Find(SimulatedRedis.LockName) is null);
        foreach (var master in isFree ? _masters : [])
        {
            master.Set(SimulatedRedis.LockName, "third party", ttl);
        }

        return isFree;
    }

    private static bool IsVoter(SimulatedRedis master) => master.Uptime >= LockLimits.Default.MaxTtl;

    private static RestoredLease? LeaseIn(MasterState state) => state.ToStoredState().Lease;

    /// <summary>While no id has a majority of the voters, no activation can change the lease. It then only has to keep
    /// other grants out, for which it needs no journal. Beside a restarted master, one voter is enough for that.
    /// </summary>
    private RestoredLease[] OfQuorum()
    {
        MasterState[] states = [.. _masters.Where(IsVoter).Select(static master => master.Load())];
        return RedlockReader.Judge(states, _masters.Length).Lease is { } found
            && states.Count(state => state.Held == found.Lease.Reveal()) >= RedlockQuorum.MajorityOf(_masters.Length)
            ? [found with { Left = TimeMath.Later(found.Left, Lease!.Left) }]
            : [.. states.Select(LeaseIn).OfType<RestoredLease>().Where(lease => lease.Left <= Lease?.Left)
                .Select(static lease => lease with { Journal = null })];
    }

    private void NoteUpgrade(RestoredLease? before, RestoredLease? after)
    {
        if (IsUpgrade(before, after))
        {
            Upgrades.Add(_world.Simulator.Now);
        }
    }
}
