using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Actors;

/// <summary>The audit log, which records expired, revoked and lost leases, and faults of lock actors.</summary>
public static partial class LockAudit
{
    /// <summary>The log category: <c>LockActors.Audit</c>.</summary>
    public const string Category = "LockActors.Audit";

    /// <summary>Logs a loss on the thread pool, because a logger may block and an actor must not.</summary>
    internal static void Write(ILogger log, LockKey key, Fact fact) => ThreadPool.UnsafeQueueUserWorkItem(
        static entry => WriteNow(entry.log, entry.key, entry.fact), (log, key, fact), preferLocal: false);

    /// <summary>Logs that an actor violated an invariant.</summary>
    internal static void WriteFault(ILogger log, LockKey key, Exception error) => ThreadPool.UnsafeQueueUserWorkItem(
        static entry => BackgroundWork.Guard(() => entry.log.ActorFaulted(entry.error, entry.key), static _ => { }),
        (log, key, error),
        preferLocal: false);

    /// <summary>Logs that the process is stopping before the lease store has removed a released lease.</summary>
    internal static void WriteUndrained(ILogger log, LockKey key) =>
        BackgroundWork.Guard(() => log.LeaseLeftBehind(key), static _ => { });

    /// <summary>Logs that a key's remaining time in the lease store exceeds the longest TTL of this service.</summary>
    internal static void WriteOverlong(ILogger log, LockKey key, TimeSpan left, TimeSpan longest) =>
        ThreadPool.UnsafeQueueUserWorkItem(
            static entry => BackgroundWork.Guard(
                () => entry.log.KeyOverlong(entry.key, entry.left, entry.longest), static _ => { }),
            (log, key, left, longest),
            preferLocal: false);

    /// <summary>Logs that a lock can no longer be granted, because its fencing tokens are exhausted.</summary>
    internal static void WriteTokensUsedUp(ILogger log, LockKey key, FencingToken last) =>
        ThreadPool.UnsafeQueueUserWorkItem(
            static entry => BackgroundWork.Guard(
                () => entry.log.TokensUsedUp(entry.key, entry.last, FencingToken.Highest), static _ => { }),
            (log, key, last),
            preferLocal: false);

    // An exception from a logger would crash the process on the thread pool, and it cannot be logged.
    private static void WriteNow(ILogger log, LockKey key, Fact fact) =>
        BackgroundWork.Guard(() => Log(log, key, fact), static _ => { });

    private static void Log(ILogger log, LockKey key, Fact fact)
    {
        if (fact.Note is { } note)
        {
            log.LeaseRevoked(
                key,
                fact.HolderText,
                fact.Token,
                note.By ?? "a caller without a name",
                note.Reason ?? RevokeNote.NoReason);
        }
        else if (fact is { Kind: LockEventKind.Expired, IsUnconfirmed: true })
        {
            // A client returns a lock to its caller only after the confirmation, so no work was interrupted.
            log.GrantNotConfirmed(key, fact.HolderText, fact.Token);
        }
        else
        {
            log.LeaseLost(key, fact.HolderText, fact.Token, fact.Kind.ToString().ToLowerInvariant());
        }
    }

    [LoggerMessage(5001, LogLevel.Warning,
        "{Holder} lost lock {Key} (token {Token}): {Reason}.", EventName = nameof(LeaseLost))]
    private static partial void LeaseLost(
        this ILogger log, LoggedName key, LoggedName holder, FencingToken token, string reason);

    [LoggerMessage(5002, LogLevel.Warning,
        "{Holder} lost lock {Key} (token {Token}): revoked by {By}: {Note}", EventName = nameof(LeaseRevoked))]
    private static partial void LeaseRevoked(
        this ILogger log, LoggedName key, LoggedName holder, FencingToken token, string? by, string? note);

    [LoggerMessage(5003, LogLevel.Critical,
        "The actor of lock {Key} broke an invariant and was taken out of service; callers are told that the "
        + "outcome is unknown, and the next call starts a new actor. Please report this.",
        EventName = nameof(ActorFaulted))]
    private static partial void ActorFaulted(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(5004, LogLevel.Warning,
        "The lease store did not confirm in time that it removed the released lease of lock {Key}. The key "
        + "may stay blocked until the lease expires.",
        EventName = nameof(LeaseLeftBehind))]
    private static partial void LeaseLeftBehind(this ILogger log, LoggedName key);

    [LoggerMessage(5005, LogLevel.Warning,
        "Lock {Key} is in the lease store for another {Left}; this service sets {Longest} at most. A process with "
        + "a larger MaxTtl or another program set the key, or the clock of Redis went back. Revoke the lock only if "
        + "its holder is gone.",
        EventName = nameof(KeyOverlong))]
    private static partial void KeyOverlong(this ILogger log, LoggedName key, TimeSpan left, TimeSpan longest);

    [LoggerMessage(5006, LogLevel.Error,
        "Lock {Key} has no fencing token left and is no longer granted: its last token is {Last}, the highest "
        + "is {Highest}. Another program wrote its fence.",
        EventName = nameof(TokensUsedUp))]
    private static partial void TokensUsedUp(this ILogger log, LoggedName key, FencingToken last, long highest);

    [LoggerMessage(5009, LogLevel.Information,
        "{Holder} did not confirm its grant of lock {Key} (token {Token}) in time, so the grant expired.",
        EventName = nameof(GrantNotConfirmed))]
    private static partial void GrantNotConfirmed(
        this ILogger log, LoggedName key, LoggedName holder, FencingToken token);
}
