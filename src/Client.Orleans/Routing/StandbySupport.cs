using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Metadata;

namespace LockActors.Client.Orleans;

/// <summary>Reads from the cluster's manifest whether its silos have standbys.</summary>
internal sealed class StandbySupport(IServiceProvider services, ILogger? log)
{
    private readonly IClusterManifestProvider? _manifests = services.GetService<IClusterManifestProvider>();
    private readonly GrainInterfaceTypeResolver _interfaces = services.GetRequiredService<GrainInterfaceTypeResolver>();
    private readonly SiloAddress? _self = services.GetService<ILocalSiloDetails>()?.SiloAddress;
    private Finding? _finding;
    private bool _hasLoggedObstacle;

    /// <summary>Whether another process can be a standby, and no silo is in the way. A client learns of further silos
    /// up to a minute late, so one is enough.</summary>
    public bool IsClusterWide
    {
        get
        {
            if (_manifests?.Current is { } cluster && _finding?.Manifest != cluster)
            {
                var silos = cluster.Silos.Keys.Where(static silo => !silo.IsClient).ToList();
                var hasOther = silos.Exists(silo => cluster.IsStandby(silo) && !silo.Equals(_self));
                var obstacle = silos.Find(silo => !Cooperates(cluster, silo));
                _finding = new(cluster, hasOther && obstacle is null);
                if (hasOther && obstacle is not null && !Interlocked.Exchange(ref _hasLoggedObstacle, true))
                {
                    log?.StandbysUnavailable(obstacle);
                }
            }

            return _finding?.IsClusterWide == true;
        }
    }

    /// <summary>A silo without lock grains looks standbys up in the grain directory, which may hang. So it can neither
    /// call them, nor be a client's gateway to them.</summary>
    private bool Cooperates(ClusterManifest cluster, SiloAddress silo) => cluster.IsLockHost(silo) switch
    {
        true => cluster.IsStandby(silo),
        _ when _self is not null => !silo.Equals(_self),
        _ => !cluster.Silos[silo].Interfaces.ContainsKey(_interfaces.GetGrainInterfaceType(typeof(ILockGrain))),
    };

    private sealed record Finding(ClusterManifest Manifest, bool IsClusterWide);
}
