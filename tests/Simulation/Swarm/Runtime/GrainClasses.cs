using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using LockActors.Contracts;
using LockActors.Grains;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;

namespace LockActors.Simulation.Swarm;

/// <summary>The grain classes of one kind of silo, and the manifest that Orleans derives from them.</summary>
internal sealed class GrainClasses
{
    private static readonly Type[] Discovered =
    [
        .. typeof(LockGrain).Assembly.GetTypes()
            .Where(static type => type.IsDefined(typeof(HostedGrainTypeAttribute))),
    ];

    private static readonly ConcurrentDictionary<(bool HostsLocks, bool HasStandbys), GrainClasses> Kinds = new();

    private readonly Dictionary<GrainType, ObjectFactory> _factories = [];

    private GrainClasses(IServiceProvider silo, bool hostsLocks)
    {
        var grains = ImmutableDictionary.CreateBuilder<GrainType, GrainProperties>();
        var registered = silo.GetRequiredService<IOptions<GrainTypeOptions>>().Value.Classes;
        foreach (var type in hostsLocks ? Discovered.Concat(registered) : [])
        {
            var attributes = type.GetCustomAttributes().ToList();
            var name = attributes.OfType<IGrainTypeProviderAttribute>().Single().GetGrainType(silo, type);
            var properties = new Dictionary<string, string>();
            attributes.Where(static each => each is SecondRowsAttribute or StoredHoldsAttribute or TextEntriesAttribute)
                .Cast<IGrainPropertiesProviderAttribute>().ToList()
                .ForEach(feature => feature.Populate(silo, type, name, properties));
            grains[name] = new(properties.ToImmutableDictionary(StringComparer.Ordinal));
            _factories[name] = ActivatorUtilities.CreateFactory(type, [typeof(IGrainContext)]);
        }

        var none = ImmutableDictionary.Create<string, string>(StringComparer.Ordinal);
        Manifest = new(
            grains.ToImmutable(),
            GeneratedProxies.Contracts.ToImmutableDictionary(
                GeneratedProxies.NameOf, _ => new GrainInterfaceProperties(none)));
    }

    public GrainManifest Manifest { get; }

    public static GrainClasses Of(IServiceProvider silo, bool hostsLocks) =>
        Kinds.GetOrAdd((hostsLocks, StandbyOptions.AreEnabled(silo)), _ => new(silo, hostsLocks));

    /// <summary>The grain type that <c>GetGrain</c> chooses for an interface.</summary>
    public static GrainType DefaultTypeOf(Type contract) => GrainType.Create(contract.Name switch
    {
        nameof(ILockGrain) or nameof(ILockWaitsGrain) => LockGrainTypes.Lock,
        nameof(ILockRenewalGrain) => LockGrainTypes.Renewal,
        nameof(ILockIndexGrain) => LockGrainTypes.Index,
        nameof(ILockMonitorGrain) => LockGrainTypes.Monitor,
        nameof(ISiloSettingsGrain) => LockGrainTypes.Settings,
        _ => throw new NotSupportedException($"No grain class implements {contract}."),
    });

    public bool Contains(GrainType type) => _factories.ContainsKey(type);

    public object Create(IGrainContext context) =>
        _factories[context.GrainId.Type](context.ActivationServices, [context]);
}
