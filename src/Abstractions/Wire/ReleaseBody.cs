using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/release</c> and of <c>/let-expire</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReleaseBody
{
    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    /// <summary>The id of the request whose hold to release, which makes the release idempotent. Default: the newest
    /// hold.</summary>
    public string? RequestId { get; init; }

    /// <summary>Parses and validates the lease id and the optional request id.</summary>
    /// <param name="lease">The lease, if the method returns null.</param>
    /// <param name="hold">The request whose hold ends, if one was named.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out LeaseId lease, out RequestId? hold)
    {
        hold = null;
        if (WireIdParser.Read(LeaseId, out lease) is { } violation)
        {
            return violation;
        }

        if (RequestId is null)
        {
            return null;
        }

        violation = WireIdParser.Read(RequestId, out LockActors.RequestId request);
        hold = violation is null ? request : null;
        return violation;
    }
}
