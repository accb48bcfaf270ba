using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/cancel</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CancelBody
{
    /// <summary>The id of the request to cancel. Required.</summary>
    public string? RequestId { get; init; }

    /// <summary>Parses and validates the request id.</summary>
    /// <param name="request">The request, if the method returns null.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out RequestId request) => WireIdParser.Read(RequestId, out request);
}
