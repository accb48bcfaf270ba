using LockActors.Contracts;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Orleans;

internal static partial class RouterLog
{
    /// <summary>Logs the beginning and the end of a detour, and each further silo that it avoids.</summary>
    /// <param name="before">Null without a detour, like <paramref name="now"/>.</param>
    public static void Switched(this ILogger log, ClusterSurvey? before, ClusterSurvey? now)
    {
        if (now is null)
        {
            log.StandbysLeft();
        }
        else if (before is null || Avoided(now).Except(Avoided(before)).Any()
            || now.UsesStandbys != before.UsesStandbys)
        {
            if (now.UsesStandbys)
            {
                log.StandbysInUse(string.Join(", ", Avoided(now)));
            }
            else
            {
                log.GatewayAvoided();
            }
        }
    }

    /// <summary>Logs a silent silo that has no standbys.</summary>
    public static void Blocked(this ILogger log, ClusterSurvey cluster) =>
        log.StandbysRefused(string.Join(", ", Avoided(cluster)), cluster.WhyNoStandbys);

    [LoggerMessage(7001, LogLevel.Warning,
        "There is no answer from {Silent}. Other silos serve the locks of this process as standbys.",
        EventName = nameof(StandbysInUse))]
    public static partial void StandbysInUse(this ILogger log, string silent);

    [LoggerMessage(7002, LogLevel.Information, "The calls of this process go to their lock grains again.",
        EventName = nameof(StandbysLeft))]
    public static partial void StandbysLeft(this ILogger log);

    [LoggerMessage(7003, LogLevel.Information,
        "This process uses no standbys because of silo {Silo}, so a silo that hangs blocks its locks. That silo "
        + "needs this release of LockActors, and must not call DisableStandbys().",
        EventName = nameof(StandbysUnavailable))]
    public static partial void StandbysUnavailable(this ILogger log, SiloAddress silo);

    [LoggerMessage(7004, LogLevel.Warning,
        "There is no answer through a gateway. The calls of this process reach their lock grains through another silo.",
        EventName = nameof(GatewayAvoided))]
    public static partial void GatewayAvoided(this ILogger log);

    [LoggerMessage(7005, LogLevel.Warning,
        "There is no answer from {Silent}, whose locks are unavailable. No standby serves them, because {Reason}.",
        EventName = nameof(StandbysRefused))]
    public static partial void StandbysRefused(this ILogger log, string silent, string? reason);

    [LoggerMessage(7006, LogLevel.Warning,
        "This version of Orleans does not let LockActors relay calls, so a silo or a gateway that hangs can block "
        + "locks. Update the LockActors packages.",
        EventName = nameof(OrleansUnsupported))]
    public static partial void OrleansUnsupported(this ILogger log);

    [LoggerMessage(7007, LogLevel.Warning,
        "The grain of lock {Key} answers only through silo {Silo}, which relays its calls. Further locks are not "
        + "logged for a minute.",
        EventName = nameof(KeyRelayed))]
    public static partial void KeyRelayed(this ILogger log, string key, SiloAddress silo);

    private static IEnumerable<string> Avoided(ClusterSurvey cluster) =>
        cluster.Silent.Select(static silo => $"silo {silo}")
            .Concat(cluster.CutOff.Select(static silo => $"the lease store at silo {silo}"));
}
