using System.Net;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains;

internal static partial class GrainLog
{
    [LoggerMessage(1010, LogLevel.Error,
        "The grain of a free lock could not be deactivated. It stays until its lock is used and released "
        + "again.",
        EventName = nameof(GrainWorkFailed))]
    public static partial void GrainWorkFailed(this ILogger log, Exception error);

    [LoggerMessage(1011, LogLevel.Warning,
        "Grain storage {Name} failed to {Verb} lock {Key}: {Cause}. Acquires are unavailable until it "
        + "answers.",
        EventName = nameof(StorageFailed))]
    public static partial void StorageFailed(this ILogger log, string name, string verb, LoggedName key, string cause);

    [LoggerMessage(1012, LogLevel.Information, "Grain storage {Name} answers again.",
        EventName = nameof(StorageAnswers))]
    public static partial void StorageAnswers(this ILogger log, string name);

    [LoggerMessage(1013, LogLevel.Warning,
        "Leases are in grain storage {Name}, which keeps them in the memory of the silos: a silo that stops "
        + "loses its leases, and other clients may get the same locks. For development only.",
        EventName = nameof(StorageIsMemory))]
    public static partial void StorageIsMemory(this ILogger log, string name);

    [LoggerMessage(1014, LogLevel.Warning,
        "A silo that crashes is noticed after {Seconds} s or more: ClusterMembershipOptions.ProbeTimeout is "
        + "{ProbeTimeout}. Where no standby can serve its locks, held leases with the default TTL can expire in "
        + "that time. 1 s and 3 missed probes suit locks.",
        EventName = nameof(CrashesSeenLate))]
    public static partial void CrashesSeenLate(this ILogger log, double seconds, TimeSpan probeTimeout);

    [LoggerMessage(1015, LogLevel.Warning,
        "{Setting} is {Own} on this silo, but {Other} on silo {Silo}. All silos of a cluster need the same value: a "
        + "lock behaves differently depending on its silo, and with different stores it may be granted twice.",
        EventName = nameof(SettingDiffers))]
    public static partial void SettingDiffers(
        this ILogger log, string setting, string own, string other, IPEndPoint silo);

    [LoggerMessage(1016, LogLevel.Information,
        "A silo that crashes is noticed after about {Seconds} s: ClusterMembershipOptions.ProbeTimeout is "
        + "{ProbeTimeout}. Where no standby can serve its locks, they are unavailable until then, and 1 s suits locks.",
        EventName = nameof(CrashDetectionTime))]
    public static partial void CrashDetectionTime(this ILogger log, double seconds, TimeSpan probeTimeout);

    [LoggerMessage(1017, LogLevel.Warning,
        "After a silo crashes, the distributed grain directory blocks its locks for up to {Duration} "
        + "(GrainDirectoryOptions.RangeLeaseDuration, less the longest time of the probes). Where no standby can serve "
        + "them, held leases with the default TTL can expire. Use a TTL of twice that time, or the default directory. "
        + "A shorter duration also weakens the guard against duplicate activations of all other grains.",
        EventName = nameof(DirectoryBlocksLocks))]
    public static partial void DirectoryBlocksLocks(this ILogger log, TimeSpan duration);

    [LoggerMessage(1018, LogLevel.Information,
        "The lock settings were not compared with those of silo {Silo}. If a call filter rejected the call, "
        + "let it accept calls for which IsLockActorsCall is true. {Cause}",
        EventName = nameof(SettingsNotCompared))]
    public static partial void SettingsNotCompared(this ILogger log, IPEndPoint silo, string cause);

    [LoggerMessage(1019, LogLevel.Information, "This silo keeps its leases in {Store}.",
        EventName = nameof(StoreInUse))]
    public static partial void StoreInUse(this ILogger log, string store);

    [LoggerMessage(1020, LogLevel.Error,
        "The membership table no longer lists this silo, so clients cannot find it, and the next silo to start forms "
        + "a second cluster. Restart every silo that logs this, and keep the table in storage with persistence, such "
        + "as a Redis with appendonly yes.",
        EventName = nameof(MembershipLost))]
    public static partial void MembershipLost(this ILogger log);

    [LoggerMessage(1021, LogLevel.Error,
        "The membership table lists silo {Silo} instead of this one, whose leases are in memory. Both would grant the "
        + "same locks, so this silo no longer grants or renews any. Stop it, and keep the table in storage with "
        + "persistence.",
        EventName = nameof(SiloSuperseded))]
    public static partial void SiloSuperseded(this ILogger log, IPEndPoint silo);

    [LoggerMessage(1022, LogLevel.Information, "The membership table lists this silo again.",
        EventName = nameof(MembershipRestored))]
    public static partial void MembershipRestored(this ILogger log);

    [LoggerMessage(1023, LogLevel.Error,
        "Silo {Silo} does not use the same lease store as this silo: {Evidence}. A lock can get two holders, or lose "
        + "its lease when it moves. Stop the silos that have the wrong settings. To change the store or the key "
        + "prefix, stop all silos first.",
        EventName = nameof(StoreDiffers))]
    public static partial void StoreDiffers(this ILogger log, IPEndPoint silo, string evidence);

    [LoggerMessage(1024, LogLevel.Information,
        "Silo {Silo}, which used another lease store, has left the cluster or now reaches the same store.",
        EventName = nameof(StoreDiffersNoMore))]
    public static partial void StoreDiffersNoMore(this ILogger log, IPEndPoint silo);

    [LoggerMessage(1025, LogLevel.Debug, "Silo {Silo} uses the same lease store as this silo.",
        EventName = nameof(StoreIsShared))]
    public static partial void StoreIsShared(this ILogger log, IPEndPoint silo);

    [LoggerMessage(1034, LogLevel.Warning,
        "This silo may not write its test lease, so it uses no standbys, and may not notice a silo with another store. "
        + "Add {Patterns} to the ACL of its Redis user. {Cause}",
        EventName = nameof(StoreProbeForbidden))]
    public static partial void StoreProbeForbidden(this ILogger log, string patterns, string cause);

    [LoggerMessage(1035, LogLevel.Warning,
        "A silo that hangs or crashes will block its locks. There are no standbys, because {Reason}.",
        EventName = nameof(StandbysRuledOut))]
    public static partial void StandbysRuledOut(this ILogger log, string reason);

    [LoggerMessage(1036, LogLevel.Warning,
        "This version of Orleans does not let LockActors ping a silo that has no lock grains, or is shutting down. If "
        + "such a silo hangs, it can block locks until it is declared dead. Update the LockActors packages.",
        EventName = nameof(RuntimePingUnsupported))]
    public static partial void RuntimePingUnsupported(this ILogger log);

    [LoggerMessage(1037, LogLevel.Warning,
        "Redis may have lost leases that only their holders know, because {Reason}. No lock is granted until {Until:u} "
        + "at the latest, when those leases have expired.",
        EventName = nameof(GracePeriodProlonged))]
    public static partial void GracePeriodProlonged(this ILogger log, string reason, DateTimeOffset until);

    [LoggerMessage(1038, LogLevel.Information,
        "Every lease that Redis may have lost is restored or has expired, so this silo ends the grace period.",
        EventName = nameof(GracePeriodProlongedNoMore))]
    public static partial void GracePeriodProlongedNoMore(this ILogger log);

    [LoggerMessage(1026, LogLevel.Warning, "{Problem}", EventName = nameof(DurationMisread))]
    public static partial void DurationMisread(this ILogger log, string problem);

    [LoggerMessage(1027, LogLevel.Information,
        "The contention history of this silo was not handed over completely before its shutdown.",
        EventName = nameof(HistoryNotHandedOver))]
    public static partial void HistoryNotHandedOver(this ILogger log, Exception error);
}
