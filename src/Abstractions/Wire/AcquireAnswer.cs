using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The HTTP response to an acquire. Which fields are present depends on <c>status</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AcquireAnswer
{
    /// <summary><c>granted</c>, <c>queued</c>, <c>busy</c>, <c>timedOut</c>, <c>ended</c> or
    /// <c>unavailable</c>.</summary>
    public required string Status { get; init; }

    /// <summary>The lock key, when granted.</summary>
    public string? Key { get; init; }

    /// <summary>The request's id, when granted or queued.</summary>
    public string? RequestId { get; init; }

    /// <summary>The secret lease id, needed to renew and release, when granted.</summary>
    public string? LeaseId { get; init; }

    /// <summary>The (first) fencing token, when granted.</summary>
    public long? Token { get; init; }

    /// <summary>The number of consecutive fencing tokens reserved for the lease, starting at <c>token</c>, when
    /// granted.</summary>
    public int? TokenBlock { get; init; }

    /// <summary>The requested TTL, when granted.</summary>
    public long? TtlMs { get; init; }

    /// <summary>The lease's remaining validity when the response was written, when granted. Count it from before you
    /// sent the request.</summary>
    public long? ValidMs { get; init; }

    /// <summary>Whether the lease has its full TTL, when granted. If false, the grant is provisional and must be
    /// confirmed.</summary>
    public bool? Confirmed { get; init; }

    /// <summary>No longer sent: HTTP clients cannot cache leases.</summary>
    public long? KeepMs { get; init; }

    /// <summary>The queue position, starting at 1, when queued. When busy, the position that a waiting request would
    /// have had.</summary>
    public int? Position { get; init; }

    /// <summary>How the request ended, when <c>ended</c> and known: for example <c>cancelled</c>, <c>released</c> or
    /// <c>dropped</c>.</summary>
    public string? Reason { get; init; }

    /// <summary>A human-readable explanation, if known: when <c>unavailable</c>, why the outcome is unknown; when
    /// <c>queued</c>, why no client can currently be granted the lock.</summary>
    public string? Cause { get; init; }

    /// <summary>True when <c>unavailable</c> because too many calls were waiting; otherwise omitted.</summary>
    public bool? Overloaded { get; init; }

    /// <summary>Converts an acquire reply to its HTTP representation. Not for <see cref="LockOutcome.Rejected"/>, which
    /// is sent as problem details.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="request">The request's id.</param>
    /// <param name="now">The current monotonic time, used to compute the remaining validity.</param>
    public static AcquireAnswer Of(in AcquireReply reply, RequestId request, TimeSpan now) => reply.Outcome switch
    {
        LockOutcome.Granted => Granted(reply.Grant!, request, now),
        LockOutcome.Queued => new()
        {
            Status = WireStatus.Queued,
            RequestId = request.Reveal(),
            Position = reply.Position,
            Cause = reply.Cause,
        },
        LockOutcome.Busy => new() { Status = WireStatus.Busy, Position = reply.Position },
        LockOutcome.TimedOut => new() { Status = WireStatus.TimedOut },
        LockOutcome.Ended => new() { Status = WireStatus.Ended, Reason = WireEnumNames.Of(reply.Reason) },
        _ => new()
        {
            Status = WireStatus.Unavailable,
            Cause = reply.Cause,
            Overloaded = reply.IsOverloaded ? true : null,
        },
    };

    /// <summary>Converts this HTTP response to an acquire reply. An unrecognized response becomes
    /// <see cref="LockOutcome.Unavailable"/>.</summary>
    /// <param name="key">The requested lock.</param>
    /// <param name="sent">The time on this process's monotonic clock before the request was sent.</param>
    public AcquireReply ToReply(LockKey key, TimeSpan sent) => Status switch
    {
        WireStatus.Granted => ReadGrant(key, sent) is { } grant
            ? new(LockOutcome.Granted, grant)
            : new(LockOutcome.Unavailable),
        WireStatus.Queued => new(LockOutcome.Queued, Position: Position ?? 0, Cause: Cause),
        WireStatus.Busy => new(LockOutcome.Busy, Position: Position ?? 0),
        WireStatus.TimedOut => new(LockOutcome.TimedOut),
        WireStatus.Ended => new(LockOutcome.Ended, Reason: WireEnumNames.ReasonOf(Reason)),
        _ => new(LockOutcome.Unavailable, Cause: Cause) { IsOverloaded = Overloaded == true },
    };

    private static AcquireAnswer Granted(LockGrant grant, RequestId request, TimeSpan now) => new()
    {
        Status = WireStatus.Granted,
        Key = grant.Key.Value,
        RequestId = request.Reveal(),
        LeaseId = grant.LeaseId.Reveal(),
        Token = grant.Token.Value,
        TokenBlock = grant.TokenBlock,
        TtlMs = WireDurations.Ceiling(grant.Ttl),
        ValidMs = WireDurations.Floor(Drift.Remaining(grant.CountedFrom, grant.ValidFor, now)),
        Confirmed = grant.Confirmed,
    };

    private LockGrant? ReadGrant(LockKey key, TimeSpan sent) =>
        LockActors.LeaseId.TryParse(LeaseId, out var lease) && Token is > 0
            ? new LockGrant
            {
                Key = key,
                LeaseId = lease,
                Token = new FencingToken(Token.Value),
                TokenBlock = TokenBlock ?? 1,
                Ttl = WireDurations.Read(TtlMs),
                ValidFor = WireDurations.Read(ValidMs),
                CountedFrom = sent,
                Confirmed = Confirmed ?? true,
            }
            : null;
}
