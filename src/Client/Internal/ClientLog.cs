using Microsoft.Extensions.Logging;

namespace LockActors.Client;

internal static partial class ClientLog
{
    [LoggerMessage(3001, LogLevel.Warning,
        "Lock {Key} with token {Token} is lost ({Reason}).{Failure}", EventName = nameof(LockLost))]
    public static partial void LockLost(
        this ILogger log, LoggedName key, FencingToken token, EndReason reason, string failure);

    [LoggerMessage(3002, LogLevel.Warning,
        "Renewing lock {Key} failed ({Outcome}). It stays held for {Left}; the renewal is retried until then.",
        EventName = nameof(RenewalFailed))]
    public static partial void RenewalFailed(this ILogger log, LoggedName key, string outcome, TimeSpan left);

    [LoggerMessage(3003, LogLevel.Error,
        "Renewing lock {Key} threw an exception; the outcome is unknown.", EventName = nameof(RenewalThrew))]
    public static partial void RenewalThrew(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(3004, LogLevel.Warning,
        "Releasing lock {Key} threw an exception; the outcome is unknown.", EventName = nameof(ReleaseThrew))]
    public static partial void ReleaseThrew(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(3005, LogLevel.Warning,
        "The release of lock {Key} was not answered; its lease expires within {Ttl}.",
        EventName = nameof(ReleaseGivenUp))]
    public static partial void ReleaseGivenUp(this ILogger log, LoggedName key, TimeSpan ttl);

    [LoggerMessage(3007, LogLevel.Warning,
        "The handle of lock {Key} with token {Token} was not disposed before garbage collection; it is released now.",
        EventName = nameof(HandleAbandoned))]
    public static partial void HandleAbandoned(this ILogger log, LoggedName key, FencingToken token);

    [LoggerMessage(3008, LogLevel.Warning,
        "The wait for lock {Key} was aborted because of a deadlock: {Cycle}.", EventName = nameof(DeadlockFound))]
    public static partial void DeadlockFound(this ILogger log, LoggedName key, string cycle);

    [LoggerMessage(3009, LogLevel.Debug,
        "Lock {Key} is released, because the activation of grain {Grain} has ended.",
        EventName = nameof(ReleasedWithActivation))]
    public static partial void ReleasedWithActivation(this ILogger log, LoggedName key, string grain);

    [LoggerMessage(3010, LogLevel.Debug,
        "Could not notify the service that the holder of lock {Key} is done; it may report the lease as expired.",
        EventName = nameof(LetExpireFailed))]
    public static partial void LetExpireFailed(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(3011, LogLevel.Warning,
        "Lock {Key} was still held when the activation of grain {Grain} ended ({Reason}), and is released. Orleans "
        + "can end an activation at any time, with its default directory also when another silo leaves "
        + "(DirectoryFailure). To keep a lock, save it with SaveAsync and resume it with TryResumeAsync, or set "
        + "AcquireOptions.OutlivesActivation. "
        + "To release it without this warning, dispose of it in OnDeactivateAsync. This is logged at most every 10 s; "
        + "{Others} more locks were released in this way since the last time.",
        EventName = nameof(HeldAtActivationEnd))]
    public static partial void HeldAtActivationEnd(
        this ILogger log, LoggedName key, string grain, string? reason, int others);

    [LoggerMessage(3012, LogLevel.Warning,
        "A callback runs on the thread pool, because its caller's {Context} did not start it within {Patience}. "
        + "Await the call instead of blocking that thread, and dispose of an election before its message loop ends. "
        + "To always use the thread pool, make the call inside Task.Run.",
        EventName = nameof(CallbackMoved))]
    public static partial void CallbackMoved(this ILogger log, string context, TimeSpan patience);

    [LoggerMessage(3013, LogLevel.Warning,
        "A callback has waited {Patience} for the task scheduler of its caller, such as a grain, and keeps "
        + "waiting. Await the call instead of blocking on it. To use the thread pool, make the call inside "
        + "Task.Run.",
        EventName = nameof(CallbackWaits))]
    public static partial void CallbackWaits(this ILogger log, TimeSpan patience);

    [LoggerMessage(3014, LogLevel.Debug,
        "A callback starts on the task scheduler of its caller, such as a grain. To use the thread pool, make the "
        + "call inside Task.Run.",
        EventName = nameof(CallbackQueued))]
    public static partial void CallbackQueued(this ILogger log);

    [LoggerMessage(3015, LogLevel.Information,
        "Lock {Key} was released, but counts as held for another {Left}: its lock service has restarted, and does not "
        + "know all its holders.", EventName = nameof(ReleaseStaysHeld))]
    public static partial void ReleaseStaysHeld(this ILogger log, LoggedName key, TimeSpan left);

    [LoggerMessage(3016, LogLevel.Warning,
        "Saved lock {Key} with token {Token} cannot be resumed: it has expired, unless it was released earlier. "
        + "Without a handle, it lasts for at most its TTL of {Ttl}. Set AcquireOptions.Ttl to 1.5 times the longest "
        + "time until a resume, such as a grain's next call. This is logged at most every 10 s; {Others} more saved "
        + "locks had ended since the last time.",
        EventName = nameof(SavedLockExpired))]
    public static partial void SavedLockExpired(
        this ILogger log, LoggedName key, FencingToken token, TimeSpan ttl, int others);

    [LoggerMessage(3017, LogLevel.Warning,
        "Lock {Key} cannot be released, because Orleans has stopped in this process. Its lease expires within {Ttl}. "
        + "Release it in a hosted service that is registered after UseOrleans or UseOrleansClient, or with "
        + "ServicesStopConcurrently in IHostedLifecycleService.StoppingAsync, and stop the host before you dispose of "
        + "it. This is logged only for the first such lock.",
        EventName = nameof(ReleasedAfterOrleans))]
    public static partial void ReleasedAfterOrleans(this ILogger log, LoggedName key, TimeSpan ttl);

    [LoggerMessage(3040, LogLevel.Error,
        "Background work of the lock client failed; the client continues.",
        EventName = nameof(BackgroundWorkFailed))]
    public static partial void BackgroundWorkFailed(this ILogger log, Exception error);

    [LoggerMessage(3041, LogLevel.Error,
        "A callback of the LostToken of lock {Key} threw an exception.", EventName = nameof(LostCallbackThrew))]
    public static partial void LostCallbackThrew(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(3042, LogLevel.Error,
        "OnError of the election for {Key} threw an exception; the election continues.",
        EventName = nameof(ElectionListenerThrew))]
    public static partial void ElectionListenerThrew(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(3043, LogLevel.Information,
        "Waiting for lock {Key}. The work of this service begins when it is granted.",
        EventName = nameof(ServiceWaits))]
    public static partial void ServiceWaits(this ILogger log, LoggedName key);
}
