using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>One lease in the body of <c>POST /v1/renew</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RenewItem
{
    /// <summary>The lock key. Required.</summary>
    public string? Key { get; init; }

    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    /// <summary>The new TTL, counted from now. Default: 30,000.</summary>
    public long? TtlMs { get; init; }

    /// <summary>Converts a lease renewal to its HTTP representation.</summary>
    /// <param name="renewal">The lease renewal.</param>
    public static RenewItem Of(in LeaseRenewal renewal) => new()
    {
        Key = renewal.Key.Value,
        LeaseId = renewal.Lease.Reveal(),
        TtlMs = WireDurations.Ceiling(renewal.Ttl),
    };

    /// <summary>Validates this item and converts it to a lease renewal.</summary>
    /// <param name="renewal">The lease, if the method returns null.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out LeaseRenewal renewal)
    {
        var violation = WireIdParser.Read(Key, LeaseId, out HeldLock held);
        var ttl = TtlMs is { } given ? WireDurations.ReadAsked(given) : LockRequest.DefaultTtl;
        renewal = new LeaseRenewal(held.Key, held.Lease, ttl);
        return violation;
    }
}
