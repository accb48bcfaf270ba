using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Grains;

/// <summary>Logs at startup if the cluster is slow to recover from a crashed silo, whose locks are unavailable until
/// then. It is a warning only if leases with the default TTL can expire in that time.</summary>
/// <remarks>The warnings also apply with standbys, because not every caller can use them.</remarks>
internal sealed class CrashDetectionWarning(
    IOptions<LockGrainOptions> options, IServiceProvider services, ILoggerFactory logs) : IConfigurationValidator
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

        var recovery = new CrashRecoveryTime(services);
        var detection = recovery.Detection;
        var log = logs.CreateLogger("LockActors.Grains");
        if (detection >= LeftAtRenewal)
        {
            log.CrashesSeenLate(detection.TotalSeconds, recovery.ProbeTimeout);
        }
        else if (recovery.ProbeTimeout > Slow && !StandbyOptions.AreEnabled(services))
        {
            log.CrashDetectionTime(detection.TotalSeconds, recovery.ProbeTimeout);
        }

        // A TestCluster has that directory by default, and its silos do not crash by themselves.
        if (!options.Value.IsInTestCluster && recovery.RangeLease >= LeftAtRenewal)
        {
            log.DirectoryBlocksLocks(recovery.RangeLease);
        }
    }
}
