using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/renew</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RenewBody
{
    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    /// <summary>The new TTL, counted from now. Default: 30,000.</summary>
    public long? TtlMs { get; init; }

    /// <summary>Parses and validates the lease id and the TTL.</summary>
    /// <param name="lease">The lease, if the method returns null.</param>
    /// <param name="ttl">The time to live, if the method returns null.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out LeaseId lease, out TimeSpan ttl)
    {
        var violation = WireIdParser.Read(LeaseId, out lease);
        ttl = TtlMs is { } given ? WireDurations.ReadAsked(given) : LockRequest.DefaultTtl;
        return violation;
    }
}
