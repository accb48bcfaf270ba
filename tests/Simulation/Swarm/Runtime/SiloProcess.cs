using System.Net;
using LockActors.Actors;
using LockActors.Grains;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Swarm;

/// <summary>A silo. It gets its lock grains from <c>AddLockGrains</c>, so it runs all services of the product.
/// </summary>
internal sealed class SiloProcess : OrleansProcess, ILocalSiloDetails
{
    private readonly ApplicationLifetime _application;
    private readonly SiloLifecycle _lifecycle = new();

    public SiloProcess(World world, int number, bool hostsLocks)
        : base(world, $"{(hostsLocks ? "silo" : "web silo")} {number}")
    {
        _application = new(new Logger<ApplicationLifetime>(world.Log));
        HostsLocks = hostsLocks;
        StartedAt = world.Simulator.Now;

        // With port and generation equal, all addresses have one hash code. Dictionaries then keep the order of the
        // silos, although hash codes differ in each process.
        SiloAddress = SiloAddress.New(IPAddress.Loopback, number, number);
        Membership = new(this);
        Messages = new(this);
        Catalog = new(this);
    }

    public bool HostsLocks { get; }

    public SiloAddress SiloAddress { get; }

    /// <summary>Its status in the membership table.</summary>
    public SiloStatus Status { get; set; } = SiloStatus.Joining;

    public TimeSpan ShedsLoadUntil { get; set; }

    public TimeSpan StartedAt { get; }

    public MembershipView Membership { get; }

    public MessageCenter Messages { get; }

    public Catalog Catalog { get; }

    public GrainClasses Classes => field ??= GrainClasses.Of(Services, HostsLocks);

    public IIncomingGrainCallFilter[] Filters => field ??= [.. Services.GetServices<IIncomingGrainCallFilter>()];

    public ActorTable Actors => Services.GetRequiredService<LockGrainServices>().Table;

    public string Name => $"{this}";

    public string ClusterId => "cluster";

    public string DnsHostName => "localhost";

    public SiloAddress GatewayAddress => SiloAddress;

    public async Task StartAsync()
    {
        _lifecycle.Subscribe("Membership", ServiceLifecycleStage.BecomeActive, JoinAsync, BeginLeavingAsync);
        _lifecycle.Subscribe(
            "Catalog", ServiceLifecycleStage.GrainDeactivation, static _ => Task.CompletedTask, DeactivateAllAsync);
        foreach (var participant in Services.GetServices<ILifecycleParticipant<ISiloLifecycle>>())
        {
            participant.Participate(_lifecycle);
        }

        if (HostsLocks && World.Settings.Has(Switch.SameClaimIds)
            && !World.Settings.Switches.Overlaps([Switch.OwnStore, Switch.Redlock, Switch.DataLoss, Switch.Failovers]))
        {
            Actors.Random = new SameIdRandom();
        }

        World.Cluster.Membership.Set(this, SiloStatus.Joining);
        await _lifecycle.StartAsync();
        _application.NotifyStarted();
    }

    /// <summary>Shuts down gracefully, and ends the process.</summary>
    public async Task StopAsync()
    {
        _application.StopApplication();
        await _lifecycle.StopAsync();

        // The last messages leave before the process ends.
        await Task.Delay(TimeSpan.FromMilliseconds(50), Node);
        World.Cluster.Membership.Set(this, SiloStatus.Dead);
        World.End(Node);
    }

    protected override void Transmit(Message message) => Messages.Route(message);

    protected override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<ILocalSiloDetails>(this)
            .AddSingleton<IHostApplicationLifetime>(_application)
            .AddSingleton<IClusterMembershipService>(Membership)
            .AddSingleton<ISiloStatusOracle>(Membership)
            .AddSingleton<IMembershipTable>(World.Cluster.Membership)
            .AddSingleton<IGrainContextAccessor>(Catalog)
            .AddSingleton(static all => GrainRuntime.For(all.GetRequiredService<IGrainFactory>()))
            .AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, Node)
            .AddKeyedSingleton<TimeProvider>(TimeProviderNames.Membership, Node);
        if (!HostsLocks)
        {
            return;
        }

        services.AddSingleton<IIncomingGrainCallFilter>(new ApplicationFilter(World, Node));
        var locks = new Builder(services).AddLockGrains(options => options.Store = World.Store.Connect(Node));
        services.AddSingleton<RuntimePing>(all => new ModelRuntimePing(all, this));
        if (World.Settings.Has(Switch.NoStandbys))
        {
            locks.DisableStandbys();
        }
    }

    private Task JoinAsync(CancellationToken cancellationToken)
    {
        World.Cluster.Membership.Set(this, SiloStatus.Active);
        return Task.CompletedTask;
    }

    private Task BeginLeavingAsync(CancellationToken cancellationToken)
    {
        World.Cluster.Membership.Set(this, SiloStatus.ShuttingDown);
        return Task.CompletedTask;
    }

    private Task DeactivateAllAsync(CancellationToken cancellationToken) => Catalog.DeactivateAllAsync();

    private sealed record Builder(IServiceCollection Services) : ISiloBuilder
    {
        public IConfiguration Configuration => throw new NotSupportedException();
    }

    /// <summary>Leaves out the bits from which a claim takes its id.</summary>
    private sealed class SameIdRandom : Random
    {
        public override long NextInt64() => Shared.NextInt64() & ~(long)ushort.MaxValue;
    }

    private sealed class ModelRuntimePing(IServiceProvider services, SiloProcess from) : RuntimePing(services)
    {
        public override async Task SendAsync(SiloAddress silo)
        {
            var answer = from.World.Network.AskAsync(from.Node, from.World.Cluster.Find(silo).Node, static () => true);
            await ((Task)answer).WaitAsync(TimeSpan.FromSeconds(30), from.Node)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answer.IsCompleted)
            {
                throw new TimeoutException("Response did not arrive on time");
            }
        }
    }
}
