using Microsoft.Extensions.Logging;

namespace LockActors.Client.Http;

internal static partial class HttpLog
{
    [LoggerMessage(3101, LogLevel.Warning,
        "No answer from {Server} for lock {Key}: {Failure}. Retrying until the wait ends.",
        EventName = nameof(TryingAgain))]
    public static partial void TryingAgain(this ILogger log, string server, LoggedName key, string failure);

    [LoggerMessage(3102, LogLevel.Warning,
        "No answer from {Server} for lock {Key}: {Failure}.", EventName = nameof(GivenUp))]
    public static partial void GivenUp(this ILogger log, string server, LoggedName key, string failure);

    [LoggerMessage(3103, LogLevel.Error,
        "{Server} did not answer like a lock server for lock {Key}: {Failure}.", EventName = nameof(NotALockServer))]
    public static partial void NotALockServer(this ILogger log, string server, LoggedName key, string failure);

    [LoggerMessage(3104, LogLevel.Warning,
        "{Server} did not answer the cancellation of {Request} for lock {Key}; any lease that it granted will expire.",
        EventName = nameof(NotUndone))]
    public static partial void NotUndone(this ILogger log, string server, LoggedName key, RequestId request);

    [LoggerMessage(3105, LogLevel.Warning,
        "{Server} did not revoke lock {Key}: {Failure}.", EventName = nameof(NotRevoked))]
    public static partial void NotRevoked(this ILogger log, string server, LoggedName key, string failure);

    [LoggerMessage(3106, LogLevel.Warning,
        "{Server} did not release lock {Key}: {Failure}.", EventName = nameof(NotReleased))]
    public static partial void NotReleased(this ILogger log, string server, LoggedName key, string failure);
}
