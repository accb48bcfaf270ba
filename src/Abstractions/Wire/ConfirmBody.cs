using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/confirm</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConfirmBody
{
    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    /// <summary>Parses and validates the lease id.</summary>
    /// <param name="lease">The lease, if the method returns null.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out LeaseId lease) => WireIdParser.Read(LeaseId, out lease);
}
