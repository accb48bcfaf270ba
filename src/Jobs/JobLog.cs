using Microsoft.Extensions.Logging;

namespace LockActors.Jobs;

internal static partial class JobLog
{
    [LoggerMessage(8001, LogLevel.Information, "Job {Job} is first due at {Due:u}.")]
    public static partial void JobScheduled(this ILogger log, LoggedName job, DateTimeOffset due);

    [LoggerMessage(8002, LogLevel.Information, "Job {Job} of {Due:u}: {Outcome} after {Duration}.")]
    public static partial void JobEnded(
        this ILogger log, LoggedName job, DateTimeOffset due, JobOutcome outcome, TimeSpan duration);

    [LoggerMessage(8003, LogLevel.Error, "Job {Job} of {Due:u} threw an exception.")]
    public static partial void JobThrew(this ILogger log, Exception error, LoggedName job, DateTimeOffset due);

    [LoggerMessage(8004, LogLevel.Warning, "Job {Job} of {Due:u} is skipped: an earlier run holds lock {Key}.")]
    public static partial void JobSkipped(this ILogger log, LoggedName job, DateTimeOffset due, LoggedName key);

    [LoggerMessage(8005, LogLevel.Warning, "Job {Job} of {Due:u} cannot begin yet; retrying. {Cause}")]
    public static partial void JobRetries(this ILogger log, LoggedName job, DateTimeOffset due, string cause);

    [LoggerMessage(8006, LogLevel.Warning, "This instance missed job {Job} of {Due:u}. {Cause}")]
    public static partial void JobMissed(this ILogger log, LoggedName job, DateTimeOffset due, string cause);

    [LoggerMessage(8007, LogLevel.Error, "Job {Job} cannot run. {Cause}")]
    public static partial void JobRefused(this ILogger log, LoggedName job, string cause);

    [LoggerMessage(8008, LogLevel.Warning,
        "Job {Job} of {Due:u} was interrupted: another instance began it, and did not record its end.")]
    public static partial void JobInterrupted(this ILogger log, LoggedName job, DateTimeOffset due);

    [LoggerMessage(8009, LogLevel.Warning,
        "This instance missed {Count} occurrence(s) of job {Job} from {Due:u} on: it was paused or starting, or its "
        + "clock was set forward.")]
    public static partial void JobPassedOver(this ILogger log, LoggedName job, int count, DateTimeOffset due);

    [LoggerMessage(8010, LogLevel.Warning,
        "The end of job {Job} of {Due:u} was not recorded, so other instances may treat it as interrupted. {Cause}")]
    public static partial void JobEndNotRecorded(this ILogger log, LoggedName job, DateTimeOffset due, string cause);

    [LoggerMessage(8011, LogLevel.Warning,
        "Job {Job} is due only on days that match both the day of the month ({DayOfMonth}) and the day of the week "
        + "({DayOfWeek}). crontab would run it on days that match either; add two jobs for that.")]
    public static partial void JobHasTwoDayFields(
        this ILogger log, LoggedName job, string dayOfMonth, string dayOfWeek);

    [LoggerMessage(8012, LogLevel.Information, "The schedule of job {Job} is disabled.")]
    public static partial void JobDisabled(this ILogger log, LoggedName job);

    [LoggerMessage(8013, LogLevel.Warning,
        "Job {Job} of {Due:u} was cancelled because the host is stopping; its work may be incomplete.")]
    public static partial void JobCancelled(this ILogger log, LoggedName job, DateTimeOffset due);

    [LoggerMessage(8014, LogLevel.Information, "Job {Job} of {Due:u} was interrupted, and runs again here.")]
    public static partial void JobReruns(this ILogger log, LoggedName job, DateTimeOffset due);

    [LoggerMessage(8015, LogLevel.Information,
        "Job {Job} of {Due:u} is not caught up, because it may have run: the lease store cannot show that it has kept "
        + "its data since then.")]
    public static partial void JobNotCaughtUp(this ILogger log, LoggedName job, DateTimeOffset due);
}
