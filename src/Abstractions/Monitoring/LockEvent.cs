using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>An event in the history of a lock, such as a grant or a release. It never contains the secret lease
/// id.</summary>
public sealed partial record LockEvent
{
    /// <summary>The kind of event.</summary>
    public required LockEventKind Kind { get; init; }

    /// <summary>When the event happened, by the wall clock of the process that hosts the lock.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The lock key.</summary>
    public required string Key { get; init; }

    /// <summary>The holder name of the request, or a name derived from its request id.</summary>
    public string? Holder { get; init; }

    /// <summary>The lock mode that was held or requested: <c>shared</c>, <c>upgradeable</c> or <c>semaphore</c>. Null
    /// for an exclusive lock, and from a server that reports no modes.</summary>
    public string? Mode { get; init; }

    /// <summary>The (first) fencing token of the lease; 0 where there is no lease.</summary>
    public long Token { get; init; }

    /// <summary>How long the request had waited; set when it is granted or leaves the queue.</summary>
    [JsonPropertyName("waitedForMs")]
    public TimeSpan? WaitedFor { get; init; }

    /// <summary>How long the lease was held; set when it ends.</summary>
    [JsonPropertyName("heldForMs")]
    public TimeSpan? HeldFor { get; init; }

    /// <summary>The queue position for a queued event; the hold count for a re-entered event.</summary>
    public int? Position { get; init; }

    /// <summary>Who revoked the lease.</summary>
    public string? By { get; init; }

    /// <summary>The reason given for revoking the lease.</summary>
    public string? Reason { get; init; }

    /// <summary>The W3C trace id (32 hexadecimal digits) of the holder's or waiter's acquire, if it was recorded. A
    /// release or a revoke that has a trace of its own shows that.</summary>
    public string? TraceId { get; init; }

    /// <summary>The process in which the event happened, as named in <see cref="LockEventPosition"/>; empty in lock
    /// histories.</summary>
    public string Source { get; init; } = "";

    /// <summary>The event's sequence number in its process, starting at 1; 0 in lock histories.</summary>
    public long Sequence { get; init; }
}
