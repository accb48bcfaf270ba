using Microsoft.Extensions.Logging;

namespace LockActors.Redis;

internal static partial class RedisLog
{
    [LoggerMessage(2001, LogLevel.Warning,
        "Redis {Master} did not run {Script} for lock {Key}: {Cause}.", EventName = nameof(CommandFailed))]
    public static partial void CommandFailed(
        this ILogger log, string master, string script, LoggedName key, string cause);

    [LoggerMessage(2002, LogLevel.Warning,
        "Redis {Master} started {Age} ago and may have lost leases. It has no vote for another {Left}.",
        EventName = nameof(MasterIsYoung))]
    public static partial void MasterIsYoung(this ILogger log, string master, TimeSpan age, TimeSpan left);

    [LoggerMessage(2003, LogLevel.Warning,
        "The uptime of Redis {Master} could not be read, so it has no vote: {Cause}.", EventName = nameof(AgeUnknown))]
    public static partial void AgeUnknown(this ILogger log, string master, string cause);

    [LoggerMessage(2004, LogLevel.Warning,
        "A quorum of {Count} masters tolerates no more failures than one of {Odd}.", EventName = nameof(EvenMasters))]
    public static partial void EvenMasters(this ILogger log, int count, int odd);

    [LoggerMessage(2005, LogLevel.Information,
        "Redis {Master}: connection {What}.", EventName = nameof(ConnectionChanged))]
    public static partial void ConnectionChanged(this ILogger log, string master, string what);

    [LoggerMessage(2006, LogLevel.Error,
        "Redis {Master} is the same server as {First}, so it has no vote. Each master of a quorum must be a "
        + "separate Redis.", EventName = nameof(MasterIsTwin))]
    public static partial void MasterIsTwin(this ILogger log, string master, string first);

    [LoggerMessage(2007, LogLevel.Warning,
        "Redis {Master} does not report its run id, so a duplicate cannot be detected: {Cause}.",
        EventName = nameof(IdentityUnknown))]
    public static partial void IdentityUnknown(this ILogger log, string master, string cause);

    [LoggerMessage(2009, LogLevel.Warning,
        "The votes of a failed round for lock {Key} could not be removed; they expire by themselves.",
        EventName = nameof(CleanupFailed))]
    public static partial void CleanupFailed(this ILogger log, Exception error, LoggedName key);

    [LoggerMessage(2010, LogLevel.Warning,
        "Redis {Master} did not answer {Count} commands before its connection was closed; keys that they were "
        + "to delete expire by themselves.", EventName = nameof(CommandsCutOff))]
    public static partial void CommandsCutOff(this ILogger log, string master, int count);

    [LoggerMessage(2011, LogLevel.Warning,
        "Redis {Master} held lock {Key} for another {Left}, although a majority granted it. This service sets at most "
        + "{Longest}: the clock of that Redis went back, or a process has a larger MaxTtl. The lease is deleted "
        + "there.",
        EventName = nameof(MasterOverlong))]
    public static partial void MasterOverlong(
        this ILogger log, string master, LoggedName key, TimeSpan left, TimeSpan longest);

    [LoggerMessage(2012, LogLevel.Warning,
        "There is no connection to Redis {Master}: {Cause}. Retrying until it is back.",
        EventName = nameof(NotConnected))]
    public static partial void NotConnected(this ILogger log, string master, string cause);

    [LoggerMessage(2013, LogLevel.Information,
        "Redis {Master} accepts commands again.", EventName = nameof(AnswersAgain))]
    public static partial void AnswersAgain(this ILogger log, string master);

    [LoggerMessage(2014, LogLevel.Warning,
        "Redis {Master} started {Age} ago and may have lost leases. Holders restore them. A holder that cannot "
        + "be reached within the grace period may lose its lock in the next {Left}.",
        EventName = nameof(RedisIsYoung))]
    public static partial void RedisIsYoung(this ILogger log, string master, TimeSpan age, TimeSpan left);

    [LoggerMessage(2015, LogLevel.Warning,
        "Redis {Master} restarted, was flushed, or a replica took over. Holders restore the leases that it lost. New "
        + "grants wait for the rest of the grace period: {Left}. Where no lock needs it, as in tests that flush "
        + "Redis, set GracePeriod to 0.", EventName = nameof(ServerChanged))]
    public static partial void ServerChanged(this ILogger log, string master, TimeSpan left);

    [LoggerMessage(2016, LogLevel.Warning,
        "Redis {Master}: {Count} of {Replicas} replicas have the last change. No lock is granted or renewed until "
        + "all of them have it.", EventName = nameof(ReplicasMissing))]
    public static partial void ReplicasMissing(this ILogger log, string master, long count, int replicas);

    [LoggerMessage(2017, LogLevel.Information,
        "Redis {Master}: {Replicas} replicas answer again.", EventName = nameof(ReplicasBack))]
    public static partial void ReplicasBack(this ILogger log, string master, int replicas);

    [LoggerMessage(2018, LogLevel.Warning,
        "Redis {Master} does not report its run id to scripts (INFO). A failover is not detected, so a lock that had "
        + "not reached the replica may be granted twice. Allow INFO if you can, or check fencing tokens.",
        EventName = nameof(FailoversUndetected))]
    public static partial void FailoversUndetected(this ILogger log, string master);

    [LoggerMessage(2019, LogLevel.Warning,
        "Redis {Master} does not let this user write the key {Marker}. Neither a restart nor a failover is detected, "
        + "so a lock that Redis loses may be granted twice. Allow the key, or set GracePeriod to 0.",
        EventName = nameof(RestartsUndetected))]
    public static partial void RestartsUndetected(this ILogger log, string master, string marker);

    [LoggerMessage(2020, LogLevel.Warning,
        "MaxTtl is {Own} here, but {Other} at the instance that connected to Redis {Master} last. While instances "
        + "differ, a restarted master may vote too early, and a lock may be granted twice.",
        EventName = nameof(MaxTtlDiffers))]
    public static partial void MaxTtlDiffers(this ILogger log, string own, string other, string master);

    [LoggerMessage(2021, LogLevel.Warning,
        "Redis {Master} is Garnet, which runs scripts atomically only with --lua-transaction-mode and does not report "
        + "whether that is set. Without it a lock may be granted twice. If it is set, ignore this warning.",
        EventName = nameof(ScriptsMayNotBeAtomic))]
    public static partial void ScriptsMayNotBeAtomic(this ILogger log, string master);

    [LoggerMessage(2008, LogLevel.Error,
        "The answers of Redis {Master} do not match the commands that were sent. The connection is closed; the "
        + "outcome of pending commands is unknown.", EventName = nameof(ConnectionAbandoned))]
    public static partial void ConnectionAbandoned(this ILogger log, string master);

    [LoggerMessage(2040, LogLevel.Warning,
        "The key prefix '{Prefix}' ends with {Character}. Processes that omit it use other keys, and can hold the same "
        + "locks.", EventName = nameof(PrefixEndsWithWhiteSpace))]
    public static partial void PrefixEndsWithWhiteSpace(this ILogger log, string prefix, string character);

    [LoggerMessage(2050, LogLevel.Information,
        "Redis {Master} started {Age} ago and may have lost leases. It has no vote until it has caught up.",
        EventName = nameof(MasterMustCatchUp))]
    public static partial void MasterMustCatchUp(this ILogger log, string master, TimeSpan age);

    [LoggerMessage(2051, LogLevel.Information,
        "Redis {Master} has caught up in {Duration} and votes again. It has the leases of {Copied} locks, and blocks "
        + "{Blocked} on which the other masters disagreed.", EventName = nameof(MasterCaughtUp))]
    public static partial void MasterCaughtUp(
        this ILogger log, string master, TimeSpan duration, int copied, int blocked);

    [LoggerMessage(2052, LogLevel.Warning,
        "Redis {Master} cannot catch up, and has no vote for another {Left} unless that changes: {Cause}.",
        EventName = nameof(MasterCannotCatchUp))]
    public static partial void MasterCannotCatchUp(this ILogger log, string master, TimeSpan left, string cause);

    [LoggerMessage(2053, LogLevel.Information,
        "Redis {Master} votes, because it has caught up or its quorum was declared new.",
        EventName = nameof(MasterAdmitted))]
    public static partial void MasterAdmitted(this ILogger log, string master);

    [LoggerMessage(2054, LogLevel.Information,
        "Redis {Master} has replaced another master. It counts as restarted, although its uptime is {Uptime}.",
        EventName = nameof(MasterReplaced))]
    public static partial void MasterReplaced(this ILogger log, string master, TimeSpan uptime);
}
