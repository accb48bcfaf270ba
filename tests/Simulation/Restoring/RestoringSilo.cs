using System.Net;
using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Contracts;
using LockActors.Engine;
using LockActors.Grains;
using LockActors.Simulation.Stores;

namespace LockActors.Simulation.Restoring;

/// <summary>A silo with real actors and a real <see cref="RestoreCoordinator"/>. No claim of a standby reaches a grain
/// through its own methods, as behind a call filter.</summary>
internal sealed class RestoringSilo : IRestorePeers
{
    private readonly RestoreSimulation _run;
    private readonly ActorHost _grain = new(guard: null);
    private readonly ActorHost _standby;

    public RestoringSilo(RestoreSimulation run, int number)
    {
        _run = run;
        Self = SiloAddress.New(IPAddress.Loopback, number, number);
        Node = new(run.Simulator, run.Simulator.NewClock(0.0049, TimeSpan.Zero), $"silo {number}");
        Link = new(run, Node);
        Store = new(run.Redis, Link, firstPoll: run.Simulator.Between(0, 1));
        Table = new(LockLimits.Default, Store, LockActor.Memory, Node, new ProcessMonitor(Node, audit: run.Log))
        {
            Service = 1,
            RecordsHolders = true,
        };
        var guard = new StandbyGuardModel(run, Node);
        Store.MayHaveForgotten += guard.OnDataLoss;
        _standby = new(guard);
        Table.Coordinator = Coordinator = new(Table, Store, this, earlier: default, run.Log, Node);
        var interval = TimeSpan.FromMilliseconds(250);
        Node.CreateTimer(_ => ReturnKeys(), null, interval, interval);
    }

    public SiloAddress Self { get; }

    public Node Node { get; }

    public RedisLink Link { get; }

    public RedisConnection Store { get; }

    public ActorTable Table { get; }

    public RestoreCoordinator Coordinator { get; }

    public SiloStatus Status { get; set; } = SiloStatus.Active;

    /// <summary>Whether it is a member whose keys need standbys.</summary>
    public bool IsFailing => Status != SiloStatus.Dead && (Node.IsGone || Node.IsFrozen || Link.IsCut);

    public bool MayServeAsStandby => _standby.MayGrant;

    public IReadOnlyList<Peer> All =>
    [
        .. _run.Silos.Where(silo => silo != this)
            .Select(static silo => new Peer(silo.Self, silo.Status, MayHostLocks: true, CoordinatesRestores: true)),
    ];

    public LockActor GrainOf(LockKey key) => Table.Get(key, _grain);

    public LockActor StandbyOf(LockKey key)
    {
        var actor = Table.Get(key);
        actor.AttachIfUnattached(_standby);
        return actor;
    }

    public Task SendReportAsync(SiloAddress silo, LeaseReport report) => CallAsync(silo, other =>
    {
        other.TakeReport(report);
        return Task.FromResult(true);
    });

    public Task<LeaseReport?> ReportIfRestoredAsync(Peer silo, string serverId) =>
        CallAsync(silo.Address, other => other.ReportIfRestoredAsync(serverId));

    public Task<HandOverClaim[]> ClaimAsync(SiloAddress silo, HandedOverLease[] leases) =>
        CallAsync(silo, other => other.HandOvers.ClaimAsync(leases));

    public override string ToString() => $"{Node}";

    private Task<T> CallAsync<T>(SiloAddress address, Func<RestoreCoordinator, Task<T>> call)
    {
        var other = _run.Silos.Single(silo => silo.Self.Equals(address));
        return _run.CallAsync(Node, other.Node, TimeSpan.FromSeconds(5), () => call(other.Coordinator));
    }

    private void ReturnKeys()
    {
        foreach (var actor in _run.Silos.Exists(static silo => silo.IsFailing) ? [] : Table.Index.All().ToList())
        {
            if (actor.Activation == _standby && actor.TryStopGranting())
            {
                _run.Trail?.Add($"{actor.Key}: {this} RETURNS the key");
                _run.Watch(Table.HandOverAsync(actor, CancellationToken.None));
            }
        }
    }

    /// <param name="guard">Null for a grain.</param>
    private sealed class ActorHost(StandbyGuardModel? guard) : IActorActivation
    {
        public bool IsStandby => guard is not null;

        public bool MayGrant => guard?.MayLackLeases != true;

        public void Push(in Answer answer)
        {
        }

        public void OnRetired()
        {
        }
    }
}
