using System.Collections.Immutable;
using LockActors.Actors;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;
using NSubstitute.Extensions;
using Orleans.CodeGeneration;
using Orleans.Metadata;
using Orleans.Serialization.Invocation;

namespace LockActors.Grains.Tests;

/// <summary>The standby services of one silo beside two fake ones, without Orleans' runtime.</summary>
internal sealed class StandbyRig : IDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SimClock _clock = new();
    private readonly ILeaseStore _lossSource = Substitute.For<ILeaseStore>();
    private readonly ServiceProvider _services;

    /// <param name="peerClock">The clock that times pings and other calls to silos. Default: lived time.</param>
    public StandbyRig(bool isDurable = true, TimeProvider? peerClock = null)
    {
        var details = Substitute.For<ILocalSiloDetails>();
        details.SiloAddress.Returns(Self.Address);
        var store = isDurable ? new SharedLeaseStore(_clock) : null;
        var services = new ServiceCollection().AddLogging()
            .AddSingleton(Options.Create(new LockGrainOptions { Store = _lossSource, IsInTestCluster = true }))
            .AddSingleton(details).AddSingleton(CreateMembership()).AddSingleton(CreateManifests())
            .AddSingleton(CreateGrainFactory()).AddSingleton(_ => CreateComparer())
            .AddSingleton(all => SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, store, all))
            .AddSingleton<StandbyReferences>().AddSingleton<StoreMismatches>().AddSingleton<CrashedSilos>()
            .AddSingleton<PeerSilos>().AddSingleton<OutdatedSilos>().AddSingleton<StandbyCallFilter>()
            .AddSingleton(new SystemClock(peerClock ?? LivedTimeProvider.Instance))
            .AddSingleton<IGrainReferenceRuntime>(new FakeReferenceRuntime([]))
            .AddSingleton(all => new DataLossGuard(all) { Time = GuardClock })
            .AddSingleton<StandbyActors>().AddSingleton<StandbyAdmission>().AddSingleton<KeyLocator>()
            .AddSingleton<RuntimePing>(all => new FakeRuntimePing(all, this));
        AcquireCallerFilter.AddTo(services);
        _services = services.BuildServiceProvider();
    }

    public SimClock GuardClock { get; } = new();

    public FakePeer Self { get; } = new(1);

    public FakePeer First { get; } = new(2);

    public FakePeer Second { get; } = new(3);

    /// <summary>The lock grain of every key.</summary>
    public ILockGrain Grain { get; } = Substitute.For<ILockGrain>();

    public PeerSilos Peers => Get<PeerSilos>();

    public StandbyActors Actors => Get<StandbyActors>();

    public StandbyAdmission Admission => Get<StandbyAdmission>();

    public ActorTable Table => Get<LockGrainServices>().Table;

    private FakePeer[] All => [Self, First, Second];

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    /// <summary>Compares the stores. Fake silos answer synchronously, and only a retry would remain.</summary>
    public void Compare(params FakePeer[] peers) =>
        Array.ForEach(peers, peer => _ = Get<SiloComparer>().CompareAsync(peer.Address, default));

    public Task SilenceAsync(FakePeer peer)
    {
        peer.OnPing = FakePeer.Unreachable;
        return Poll.UntilAsync(async () => (await FindSilentAsync()).Contains(peer.Address), "silence", Patience);
    }

    public async Task<SiloAddress[]> FindSilentAsync() => (await Peers.Health.CheckAsync()).Silent;

    public Task StartDataLossGuardAsync()
    {
        var lifecycle = new SiloLifecycleSubject(Get<ILogger<SiloLifecycleSubject>>());
        Get<DataLossGuard>().Participate(lifecycle);
        return lifecycle.OnStart();
    }

    public void ReportDataLoss() => _lossSource.MayHaveForgotten += Raise.Event<Action>();

    public void Dispose() => _services.Dispose();

    private static GrainManifest ManifestOf(FakePeer silo) => new(
        silo.GrainTypes!.ToImmutableDictionary(
            GrainType.Create,
            _ => new GrainProperties(silo.GrainProperties)),
        silo.HasRouter
            ? ImmutableDictionary<GrainInterfaceType, GrainInterfaceProperties>.Empty.Add(
                new(ISiloRouterGrain.InterfaceType),
                new(ImmutableDictionary.Create<string, string>(StringComparer.Ordinal)))
            : []);

    private IClusterMembershipService CreateMembership()
    {
        var membership = Substitute.For<IClusterMembershipService>();
        membership.CurrentSnapshot.Returns(_ => new(
            All.ToImmutableDictionary(
                static silo => silo.Address, static silo => new ClusterMember(silo.Address, silo.Status, "silo")),
            new(1)));
        return membership;
    }

    private IClusterManifestProvider CreateManifests()
    {
        var manifests = Substitute.For<IClusterManifestProvider>();
        manifests.Current.Returns(_ => new(
            MajorMinorVersion.Zero,
            All.Where(static silo => silo.GrainTypes is not null)
                .ToImmutableDictionary(static silo => silo.Address, ManifestOf)));
        return manifests;
    }

    private IGrainFactory CreateGrainFactory()
    {
        var grains = Substitute.For<IGrainFactory>();
        grains.ReturnsForAll(Grain);
        grains.ReturnsForAll<ISiloStandbyGrain>(call => Find(call.Arg<GrainId>().Key.ToString()));
        grains.ReturnsForAll<ISiloRouterGrain>(call => Find(call.Arg<GrainId>().Key.ToString()));
        grains.ReturnsForAll<ISiloSettingsGrain>(call => Find(call.ArgAt<string>(0)));
        return grains;

        FakePeer Find(string? address) => All.Single(silo => silo.Address.ToParsableString() == address);
    }

    /// <summary>The silos of a test cluster need no probe.</summary>
    private SiloComparer CreateComparer() => new(
        Get<IOptions<LockGrainOptions>>(),
        Get<IClusterManifestProvider>(),
        Get<IGrainFactory>(),
        Get<StandbyReferences>(),
        probe: null!,
        Get<StoreMismatches>(),
        Get<ILoggerFactory>(),
        _clock);

    /// <summary>Takes call filters, as Orleans' runtime must for standbys. Fake grains never call it.</summary>
    private sealed record FakeReferenceRuntime(IEnumerable<IOutgoingGrainCallFilter> Filters) : IGrainReferenceRuntime
    {
        public ValueTask<T?> InvokeMethodAsync<T>(
            GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
            throw new NotSupportedException();

        public ValueTask InvokeMethodAsync(GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
            throw new NotSupportedException();

        public void InvokeMethod(GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
            throw new NotSupportedException();

        public object Cast(IAddressable grain, Type interfaceType) => throw new NotSupportedException();
    }

    private sealed class FakeRuntimePing(IServiceProvider services, StandbyRig rig) : RuntimePing(services)
    {
        public override Task SendAsync(SiloAddress silo) => rig.All.Single(peer => peer.Address.Equals(silo)).OnPing();
    }
}
