using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/resume</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ResumeBody
{
    /// <summary>The secret lease id. Required.</summary>
    public string? LeaseId { get; init; }

    /// <summary>The new TTL, counted from now. Default: 30,000.</summary>
    public long? TtlMs { get; init; }

    /// <summary>The new display name of the holder. Default: it keeps its name.</summary>
    public string? Holder { get; init; }

    /// <summary>The number of permits of the semaphore, if the lock is one.</summary>
    public int? Limit { get; init; }

    internal static ResumeBody Of(ResumeRequest request) => new()
    {
        LeaseId = request.Lease.Reveal(),
        TtlMs = WireDurations.Ceiling(request.Ttl),
        Holder = request.Holder.IsNone ? null : request.Holder.Value,
        Limit = request.Limit == 0 ? null : request.Limit,
    };

    /// <returns>The invalid field, or null if all fields are valid.</returns>
    internal LimitViolation? Read(out ResumeRequest request)
    {
        var violation = new RenewBody { LeaseId = LeaseId, TtlMs = TtlMs }.Read(out var lease, out var ttl);
        request = new(lease, ttl) { Holder = AcquireBody.ReadHolder(Holder, ref violation), Limit = Limit ?? 0 };
        return violation;
    }
}
