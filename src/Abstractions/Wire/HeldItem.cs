using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>One lease in the body of <c>POST /v1/locks/{key}/deadlock</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HeldItem
{
    /// <summary>The lock key. Required.</summary>
    public string? Key { get; init; }

    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    internal static HeldItem Of(HeldLock held) => new() { Key = held.Key.Value, LeaseId = held.Lease.Reveal() };

    internal LimitViolation? Read(out HeldLock held) => WireIdParser.Read(Key, LeaseId, out held);
}
