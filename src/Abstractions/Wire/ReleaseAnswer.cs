using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The HTTP response to a release.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReleaseAnswer
{
    /// <summary><c>released</c>, <c>notHeld</c> or <c>unavailable</c>.</summary>
    public required string Status { get; init; }

    /// <summary>The number of re-entrant holds that remain, when released; the lock is free at 0.</summary>
    public int? HoldsLeft { get; init; }

    /// <summary>For how long a released read lock or permit still counts as held, because the server has restarted and
    /// does not know all holders. Omitted otherwise.</summary>
    public long? StaysHeldForMs { get; init; }

    /// <summary>True if the hold had been released before this request. Omitted otherwise.</summary>
    public bool? Repeated { get; init; }

    /// <summary>True if the lease store has yet to get the release, which the server keeps retrying. Omitted otherwise.
    /// </summary>
    public bool? AwaitsStore { get; init; }

    /// <summary>How the lease ended, when not held and known.</summary>
    public string? Reason { get; init; }

    /// <summary>Converts a release reply to its HTTP representation.</summary>
    /// <param name="reply">The reply.</param>
    public static ReleaseAnswer Of(in ReleaseReply reply) => reply.Outcome switch
    {
        ReleaseOutcome.Released => new()
        {
            Status = WireStatus.Released,
            HoldsLeft = reply.HoldsLeft,
            Repeated = reply.IsRepeated ? true : null,
            AwaitsStore = reply.IsUnstored ? true : null,
            StaysHeldForMs = reply.StaysHeldFor > TimeSpan.Zero ? WireDurations.Floor(reply.StaysHeldFor) : null,
        },
        ReleaseOutcome.NotHeld => new() { Status = WireStatus.NotHeld, Reason = WireEnumNames.Of(reply.Reason) },
        _ => new() { Status = WireStatus.Unavailable },
    };

    /// <summary>Converts this HTTP response to a release reply. An unrecognized status becomes
    /// <see cref="ReleaseOutcome.Unavailable"/>.</summary>
    public ReleaseReply ToReply() => Status switch
    {
        WireStatus.Released => new(ReleaseOutcome.Released, HoldsLeft: HoldsLeft ?? 0)
        {
            AwaitsStoreAtServer = AwaitsStore is true,
            IsRepeated = Repeated is true,
            StaysHeldFor = WireDurations.Read(StaysHeldForMs ?? 0),
        },
        WireStatus.NotHeld => new(ReleaseOutcome.NotHeld, WireEnumNames.ReasonOf(Reason)),
        _ => new(ReleaseOutcome.Unavailable),
    };
}
