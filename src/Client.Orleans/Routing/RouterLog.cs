using Microsoft.Extensions.Logging;

namespace LockActors.Client.Orleans;

internal static partial class RouterLog
{
    [LoggerMessage(7001, LogLevel.Warning,
        "There is no answer from {Silent}. Other silos serve the locks of this process as standbys.",
        EventName = nameof(StandbysInUse))]
    public static partial void StandbysInUse(this ILogger log, string silent);

    [LoggerMessage(7002, LogLevel.Information, "The calls of this process go to their lock grains again.",
        EventName = nameof(StandbysLeft))]
    public static partial void StandbysLeft(this ILogger log);

    [LoggerMessage(7003, LogLevel.Information,
        "This process uses no standbys while silo {Silo} has none, so a silo that hangs blocks its locks. That silo "
        + "needs release 0.9 or later, and AddLockGrains() without DisableStandbys().",
        EventName = nameof(StandbysUnavailable))]
    public static partial void StandbysUnavailable(this ILogger log, SiloAddress silo);
}
