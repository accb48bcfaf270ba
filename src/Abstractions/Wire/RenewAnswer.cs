using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The HTTP response to a renewal or a confirmation.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenewAnswer
{
    /// <summary><c>renewed</c>, <c>lost</c> or <c>unavailable</c>; <c>rejected</c> only in a batch renewal.</summary>
    public required string Status { get; init; }

    /// <summary>The lease's remaining validity when the response was written, when renewed. Count it from before you
    /// sent the request.</summary>
    public long? ValidMs { get; init; }

    /// <summary>True when the lease was renewed as an upgradeable read lock; otherwise omitted. If you have upgraded it
    /// before this request, the store has lost the upgrade, and you must treat the lock as lost.</summary>
    public bool? Upgradeable { get; init; }

    /// <summary>How the lease ended, when lost and known.</summary>
    public string? Reason { get; init; }

    /// <summary>The request field that violates a limit, when rejected.</summary>
    public string? Field { get; init; }

    /// <summary>What is wrong with the field, when rejected.</summary>
    public string? Detail { get; init; }

    /// <summary>The shortest TTL that the service allows, when it has rejected <c>ttlMs</c>.</summary>
    public long? MinTtlMs { get; init; }

    /// <summary>The longest TTL that the service or the API key allows, when it has rejected <c>ttlMs</c>.</summary>
    public long? MaxTtlMs { get; init; }

    /// <summary>A human-readable explanation, when <c>unavailable</c> and the cause is known.</summary>
    public string? Cause { get; init; }

    /// <summary>True when <c>unavailable</c> because too many calls were waiting; otherwise omitted.</summary>
    public bool? Overloaded { get; init; }

    /// <summary>Converts a renewal reply to its HTTP representation. Outside a batch,
    /// <see cref="RenewOutcome.Rejected"/> is sent as problem details instead.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="now">The current monotonic time, used to compute the remaining validity.</param>
    public static RenewAnswer Of(in RenewReply reply, TimeSpan now) => reply.Outcome switch
    {
        RenewOutcome.Renewed => new()
        {
            Status = WireStatus.Renewed,
            ValidMs = WireDurations.Floor(Drift.Remaining(reply.CountedFrom, reply.ValidFor, now)),
            Upgradeable = reply.IsUpgradeable ? true : null,
        },
        RenewOutcome.Lost => new() { Status = WireStatus.Lost, Reason = WireEnumNames.Of(reply.Reason) },
        RenewOutcome.Rejected => new()
        {
            Status = WireStatus.Rejected,
            Field = reply.Violation?.Field,
            Detail = reply.Violation?.Message,
            MinTtlMs = reply.Violation?.AllowedTtls?.MinMs,
            MaxTtlMs = reply.Violation?.AllowedTtls?.MaxMs,
        },
        _ => new()
        {
            Status = WireStatus.Unavailable,
            Cause = reply.Cause,
            Overloaded = reply.IsOverloaded ? true : null,
        },
    };

    /// <summary>Converts this HTTP response to a renewal reply. An unrecognized response becomes
    /// <see cref="RenewOutcome.Unavailable"/>.</summary>
    /// <param name="sent">The time on this process's monotonic clock before the request was sent.</param>
    public RenewReply ToReply(TimeSpan sent) => Status switch
    {
        WireStatus.Renewed when ValidMs is not null =>
            new(RenewOutcome.Renewed, WireDurations.Read(ValidMs), sent) { IsUpgradeable = Upgradeable == true },
        WireStatus.Lost => new(RenewOutcome.Lost, Reason: WireEnumNames.ReasonOf(Reason)),
        WireStatus.Rejected when Field is not null =>
            new(RenewOutcome.Rejected, Violation: LimitViolation.OfResponse(Field, Detail, MinTtlMs, MaxTtlMs)),
        _ => new(RenewOutcome.Unavailable, Cause: Cause) { IsOverloaded = Overloaded == true },
    };
}
