using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Grains;

/// <summary>For how long the locks of a crashed silo are unavailable, by the cluster's settings.</summary>
internal sealed class CrashRecoveryTime(IServiceProvider services)
{
    private readonly ClusterMembershipOptions _probes =
        services.GetService<IOptions<ClusterMembershipOptions>>()?.Value ?? new();

    public TimeSpan ProbeTimeout => _probes.ProbeTimeout;

    public TimeSpan Detection => ProbeTimeout * _probes.NumMissedProbesLimit;

    /// <summary>How long the distributed directory blocks a dead silo's keys; zero with other directories. It subtracts
    /// the longest time that the probes can have taken.</summary>
    public TimeSpan RangeLease => OrleansProviders.HasDistributedDirectory(services)
        ? TimeSpan.FromSeconds(Math.Max(
            0,
            services.GetRequiredService<IOptions<GrainDirectoryOptions>>().Value.RangeLeaseDuration.TotalSeconds
                - (_probes.MaxProbeTimeout.TotalSeconds * _probes.NumMissedProbesLimit)))
        : TimeSpan.Zero;

    /// <summary>The shortest TTL with which a lease survives. A crash can come just after a probe, and just before a
    /// renewal, when two thirds of the TTL are left.</summary>
    public TimeSpan ShortestSafeTtl =>
        TimeSpan.FromSeconds(Math.Ceiling((ProbeTimeout + Detection + RangeLease).TotalSeconds * 3 / 2));
}
