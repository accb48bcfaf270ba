using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/reclaim</c>, which clients of the first release use to renew a lease
/// after a crash of the service.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReclaimBody
{
    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    /// <summary>The new TTL, counted from now. Default: 30,000.</summary>
    public long? TtlMs { get; init; }

    /// <summary>Ignored: the lease id is sufficient.</summary>
    public long? Token { get; init; }

    /// <summary>Accepted for clients of the first release, and ignored.</summary>
    public int? TokenBlock { get; init; }

    /// <summary>Accepted for clients of the first release, and ignored.</summary>
    public string? RequestId { get; init; }

    /// <summary>Accepted for clients of the first release, and ignored.</summary>
    public string? Owner { get; init; }

    /// <summary>Converts this body to the equivalent renewal.</summary>
    internal RenewBody ToRenewal() => new() { LeaseId = LeaseId, TtlMs = TtlMs };
}
