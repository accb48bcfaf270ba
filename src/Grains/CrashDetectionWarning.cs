using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.GrainDirectory;

namespace LockActors.Grains;

/// <summary>Logs at startup if the cluster is slow to recover from a crashed silo, whose locks are unavailable until
/// then. It is a warning only if leases with the default TTL can expire in that time.</summary>
internal sealed class CrashDetectionWarning(
    IOptions<LockGrainOptions> options,
    IOptions<ClusterMembershipOptions> membership,
    IOptions<GrainDirectoryOptions> directory,
    IServiceProvider services,
    ILoggerFactory logs) : IConfigurationValidator
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(2);

    /// <summary>The remaining time of a lease with the default TTL when its renewal is due.</summary>
    private static readonly TimeSpan LeftAtRenewal = LockRequest.DefaultTtl * 2 / 3;

    public void ValidateConfiguration()
    {
        if (options.Value.Store is not { IsDurable: true })
        {
            return;
        }

        var probes = membership.Value;
        var detection = probes.ProbeTimeout * probes.NumMissedProbesLimit;
        var log = logs.CreateLogger("LockActors.Grains");
        if (detection >= LeftAtRenewal)
        {
            log.CrashesSeenLate(detection.TotalSeconds, probes.ProbeTimeout);
        }
        else if (probes.ProbeTimeout > Slow)
        {
            log.CrashDetectionTime(detection.TotalSeconds, probes.ProbeTimeout);
        }

        // A TestCluster has that directory by default, and its silos do not crash by themselves.
        if (directory.Value.RangeLeaseDuration >= LeftAtRenewal && !options.Value.IsInTestCluster
            && HasDistributedDirectory())
        {
            log.DirectoryBlocksLocks(directory.Value.RangeLeaseDuration);
        }
    }

    /// <summary>Only that directory has range leases. Its class is internal to Orleans.</summary>
    private bool HasDistributedDirectory() =>
        services.GetKeyedService<IGrainDirectory>(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY)?.GetType().Name
            == "DistributedGrainDirectory";
}
