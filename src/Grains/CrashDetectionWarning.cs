using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Grains;

/// <summary>Says at the start of a silo that its cluster is slow to notice a crash: until then the locks of the silo
/// that crashed are unavailable. It warns only if leases with the default TTL can expire in that time.</summary>
internal sealed class CrashDetectionWarning(
    IOptions<LockGrainOptions> options,
    IOptions<ClusterMembershipOptions> membership,
    ILoggerFactory logs) : IConfigurationValidator
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(2);

    /// <summary>What is left of a lease with the default TTL when its renewal is due, after a third.</summary>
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
    }
}
