using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

internal static partial class JobLog
{
    [LoggerMessage(8001, LogLevel.Information, "Job {Job} is first due at {Due:u}.")]
    public static partial void JobScheduled(this ILogger log, string job, DateTimeOffset due);

    [LoggerMessage(8002, LogLevel.Information, "Job {Job} of {Due:u}: {Outcome} after {Duration}.")]
    public static partial void JobEnded(
        this ILogger log, string job, DateTimeOffset due, JobOutcome outcome, TimeSpan duration);

    [LoggerMessage(8003, LogLevel.Error, "Job {Job} of {Due:u} threw an exception.")]
    public static partial void JobThrew(this ILogger log, Exception error, string job, DateTimeOffset due);

    [LoggerMessage(8004, LogLevel.Warning, "Job {Job} of {Due:u} is skipped: an earlier run holds lock {Key}.")]
    public static partial void JobSkipped(this ILogger log, string job, DateTimeOffset due, LoggedName key);

    [LoggerMessage(8005, LogLevel.Warning, "Job {Job} of {Due:u} cannot begin yet; retrying. {Cause}")]
    public static partial void JobRetries(this ILogger log, string job, DateTimeOffset due, string cause);

    [LoggerMessage(8006, LogLevel.Warning, "This instance missed job {Job} of {Due:u}. {Cause}")]
    public static partial void JobMissed(this ILogger log, string job, DateTimeOffset due, string cause);

    [LoggerMessage(8007, LogLevel.Error, "Job {Job} cannot run. {Cause}")]
    public static partial void JobRefused(this ILogger log, string job, string cause);
}
