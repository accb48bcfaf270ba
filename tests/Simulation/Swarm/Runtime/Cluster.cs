namespace LockActors.Simulation.Swarm;

/// <summary>The silos and the Orleans clients. A supervisor replaces each silo that has died.</summary>
internal sealed class Cluster(World world) : IDisposable
{
    /// <summary>How long a new silo may need to show that it shares the store, so that it can be a standby.</summary>
    private static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(2);

    public List<SiloProcess> Silos { get; } = [];

    public List<ClientProcess> Clients { get; } = [];

    public MembershipTable Membership { get; } = new(world);

    public GrainDirectory Directory { get; } = new(world);

    public Observers Observers { get; } = new(world);

    public IEnumerable<SiloProcess> Active => Silos.Where(static silo => silo.Status == SiloStatus.Active);

    /// <summary>The active silos whose processes have not ended.</summary>
    public IEnumerable<SiloProcess> Running => Active.Where(static silo => !silo.Node.IsGone);

    /// <summary>How many silos have lock grains while none has failed.</summary>
    public int Hosts => 1 + new[] { Switch.SecondSilo, Switch.ThirdSilo, Switch.FourthSilo }.Count(HasSilo);

    /// <summary>How long a silo is silent before it is declared dead.</summary>
    public TimeSpan DetectionTime => TimeSpan.FromSeconds(world.Settings.Has(Switch.FastDetection) ? 3 : 15);

    public async Task StartAsync()
    {
        while (Silos.Count < Hosts)
        {
            await AddSiloAsync(hostsLocks: true);
        }

        if (HasSilo(Switch.WebSilo))
        {
            await AddSiloAsync(hostsLocks: false);
        }
    }

    public ClientProcess AddClient(string name)
    {
        Clients.Add(new(world, name) { Manifests = { Current = Membership.Manifest } });
        return Clients[^1];
    }

    public SiloProcess Find(SiloAddress address) => Silos[address.Generation - 1];

    /// <summary>Declares a silo dead. If its process is still there, it runs on until it learns that.</summary>
    /// <param name="learnsAfter">How long it takes to learn it, not counting a pause.</param>
    public void DeclareDead(SiloProcess silo, TimeSpan learnsAfter)
    {
        Membership.Set(silo, SiloStatus.Dead, declaredBy: SiloAddress.Zero);
        silo.Node.Run(() => silo.Node.After(learnsAfter, () => world.End(silo.Node)));
    }

    public void OnDead(SiloProcess silo)
    {
        var downtime = world.Simulator.Between(0.1, 3);
        world.Faults.Add(Switch.Shutdowns, downtime + JoinTime, silo.Node);
        Directory.OnDead(silo);
        world.Simulator.After(downtime, () => world.Watch(AddSiloAsync(silo.HostsLocks)));
    }

    public void Dispose() => Silos.Concat<OrleansProcess>(Clients).ToList().ForEach(static each => each.Dispose());

    /// <summary>On a lease file, a silo refuses to start beside any other.</summary>
    private bool HasSilo(Switch silo) => world.Settings.Has(silo) && world.Settings.Store != StoreKind.LeaseFile;

    private Task AddSiloAsync(bool hostsLocks)
    {
        Silos.Add(new(world, Silos.Count + 1, hostsLocks));
        return Silos[^1].StartAsync();
    }
}
