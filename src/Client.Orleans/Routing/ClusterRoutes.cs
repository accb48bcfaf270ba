using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;

namespace LockActors.Client.Orleans;

/// <summary>The routes of an Orleans client or silo. It has none unless every silo can relay calls.</summary>
internal sealed class ClusterRoutes : IRoutes
{
    /// <summary>The most silos that a client pings in one survey.</summary>
    private const int MaxSiloPings = 32;

    private readonly IClusterManifestProvider? _manifests;
    private readonly SiloAddress? _self;
    private readonly GatewayBuckets _buckets;
    private readonly SuspendableFeature _relaying;
    private readonly ILogger? _log;
    private Support? _support;
    private bool _hasLoggedObstacle;

    public ClusterRoutes(IServiceProvider services, TimeProvider time, ILogger? log)
    {
        References = new(services);
        _manifests = services.GetService<IClusterManifestProvider>();
        _self = services.GetService<ILocalSiloDetails>()?.SiloAddress;
        _buckets = new(_self is null
            ? services.GetRequiredService<IOptions<ClientMessagingOptions>>().Value.ClientSenderBuckets
            : 1);
        _relaying = new(time);
        _log = log;
        if (!References.CanRelay)
        {
            log?.OrleansUnsupported();
        }
    }

    public StandbyReferences References { get; }

    public bool AreAvailable => Current?.HasRelays == true && _relaying.IsAvailable;

    public bool IsEntry => _self is not null && Current?.Cluster.IsHost(_self) == true;

    public IEnumerable<SiloAddress> OtherHosts => Current?.Cluster.Hosts.Where(silo => !silo.Equals(_self)) ?? [];

    private Support? Current => _manifests?.Current is { } manifest && _support?.Manifest != manifest
        ? _support = SupportOf(manifest)
        : _support;

    public IRoute NewRoute() => new RelayedRoute(References, EntryOf($"{Random.Shared.Next()}"), _relaying.Suspend);

    /// <summary>Creates the pings that a survey sends besides those of its routes. A silo sends its replies through its
    /// own gateway, whichever one the call has passed. So a client pings the gateways of its overdue calls, and each
    /// silo.</summary>
    public IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue)
    {
        if (_self is not null || !AreAvailable)
        {
            return [];
        }

        var gateways = overdue
            .Select(grain => _buckets.FindIdOnSameGateway(grain.GetGrainId(), static number => EntryOf($"{number}")))
            .Select(id => (Func<Task>)(() => References.Get<ISiloStandbyGrain>(id).PingAsync(wasSilent: false)));
        var silos = Current!.Cluster.Hosts.Shuffle().Take(MaxSiloPings)
            .Select(silo => (Func<Task>)(() => PingAsync(silo)));
        return gateways.Concat(silos);
    }

    private static GrainId EntryOf(string key) => GrainId.Create(LockGrainTypes.SiloStandbyType, key);

    private async Task PingAsync(SiloAddress silo) =>
        await References.ServiceOn<ISiloStandbyGrain>(silo).PingAsync(wasSilent: false).ConfigureAwait(false);

    /// <summary>Finds out whether a cluster can relay calls. A client learns of further silos up to a minute late,
    /// so one silo is enough.</summary>
    private Support SupportOf(ClusterManifest manifest)
    {
        var cluster = ClusterFeatures.Of(manifest);
        var hasRelays = cluster.CanRelay && References.CanRelay && cluster.Silos.Any(silo => !silo.Equals(_self));
        var hasStandbys = cluster.Standbys.Any(silo => !silo.Equals(_self));
        var blocking = cluster.WithoutRouter.Concat(cluster.Hosts.Except(cluster.Standbys)).FirstOrDefault();
        if (hasStandbys && blocking is not null && !Interlocked.Exchange(ref _hasLoggedObstacle, true))
        {
            _log?.StandbysUnavailable(blocking);
        }

        return new(manifest, cluster, hasRelays);
    }

    private sealed record Support(ClusterManifest Manifest, ClusterFeatures Cluster, bool HasRelays);
}
