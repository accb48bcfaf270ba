using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/acquire</c>. Every field is optional.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AcquireBody
{
    /// <summary>The caller's display name, at most 128 characters. Default: derived from <c>requestId</c>.</summary>
    public string? Holder { get; init; }

    /// <summary>Obsolete. The former name of <c>holder</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    [Obsolete("Use Holder.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? Owner
    {
        get => Holder;
        init => Holder = value ?? Holder;
    }

    /// <summary>A secret UUID that makes the lock re-entrant: a request with the same scope as the holder is granted
    /// the same lease. Default: none.</summary>
    public string? ReentrancyScope { get; init; }

    /// <summary>A UUID that serves as the idempotency key; a retry uses the same one. Default: the server generates
    /// one.</summary>
    public string? RequestId { get; init; }

    /// <summary>How long the lease lasts unless it is renewed. Default: 30,000.</summary>
    public long? TtlMs { get; init; }

    /// <summary>How long to wait in the queue. Default: 0, do not wait.</summary>
    public long? WaitMs { get; init; }

    /// <summary>How long a retried request has already waited. A server that lost its queue uses it to restore the
    /// order. Default: 0.</summary>
    public long? WaitedMs { get; init; }

    /// <summary>The long-poll timeout: how long this HTTP request may stay open. Default: the whole wait, capped at the
    /// server's maximum (55,000 unless configured otherwise).</summary>
    public long? HoldMs { get; init; }

    /// <summary>The lock mode. <c>exclusive</c>, the default, <c>shared</c>, <c>upgradeable</c> or
    /// <c>semaphore</c>.</summary>
    public string? Mode { get; init; }

    /// <summary>The id of an upgradeable lease to upgrade to exclusive. The caller keeps that lease whatever the
    /// outcome. Default: none.</summary>
    public string? Raises { get; init; }

    /// <summary>The semaphore's total number of permits: 1 to 10,000, the same for all concurrent users that do not
    /// set <c>allowMixedLimits</c>. Default: none, for the other modes.</summary>
    public int? Limit { get; init; }

    /// <summary>Whether the request may share a semaphore with users of another <c>limit</c>. It is granted when the
    /// permits in use, with its own, fit its own limit. Default: false; the other modes ignore it.</summary>
    public bool? AllowMixedLimits { get; init; }

    /// <summary>The number of semaphore permits to acquire: 1 to <c>limit</c>, at most 100. Default: 1.</summary>
    public int? Permits { get; init; }

    /// <summary>The number of fencing tokens to reserve. Default: 1.</summary>
    public int? TokenBlock { get; init; }

    /// <summary>Whether a grant that had to wait is provisional until the caller confirms it. Default: false.</summary>
    public bool? Confirm { get; init; }

    /// <summary>Accepted and ignored.</summary>
    public bool? Keep { get; init; }

    /// <summary>Converts a lock request to its HTTP representation.</summary>
    /// <param name="request">The request.</param>
    public static AcquireBody Of(LockRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return new AcquireBody
        {
            Holder = request.Holder.IsNone ? null : request.Holder.Value,
            ReentrancyScope = request.ReentrancyScope.IsNone ? null : request.ReentrancyScope.Reveal(),
            RequestId = request.Id.Reveal(),
            TtlMs = WireDurations.Ceiling(request.Ttl),
            WaitMs = WireDurations.Ceiling(request.Wait),
            WaitedMs = request.WaitedFor > TimeSpan.Zero ? WireDurations.Floor(request.WaitedFor) : null,
            HoldMs = request.Hold is { } hold ? WireDurations.Ceiling(hold) : null,
            Mode = WireEnumNames.UnlessExclusive(request.Mode),
            Raises = request.Raises.IsNone ? null : request.Raises.Reveal(),
            Limit = request.Limit == 0 ? null : request.Limit,

            // A server rejects a field that it does not know, so the default is omitted.
            AllowMixedLimits = request is { AllowMixedLimits: true, Mode: LockMode.Semaphore } ? true : null,
            Permits = request.Permits == 1 ? null : request.Permits,
            TokenBlock = request.TokenBlock == 1 ? null : request.TokenBlock,
            Confirm = request.NeedsConfirm ? true : null,
        };
    }

    /// <summary>Converts this body to a lock request. The service checks its own limits later.</summary>
    /// <param name="request">The request; valid only if the method returns null.</param>
    /// <returns>The invalid field, or null if all fields are valid.</returns>
    public LimitViolation? Read(out LockRequest request)
    {
        LimitViolation? violation = null;
        request = new LockRequest
        {
            Id = ReadId(ref violation),
            Holder = ReadHolder(Holder, ref violation),
            ReentrancyScope = ReadScope(ref violation),
            Mode = ReadMode(ref violation),
            Raises = ReadRaises(ref violation),
            Limit = Limit ?? 0,
            AllowMixedLimits = AllowMixedLimits ?? false,
            Permits = Permits ?? 1,
            Ttl = TtlMs is { } ttl ? WireDurations.ReadAsked(ttl) : LockRequest.DefaultTtl,
            Wait = WireDurations.ReadAsked(WaitMs),
            WaitedFor = WireDurations.ReadAsked(WaitedMs),
            Hold = HoldMs is { } hold ? WireDurations.ReadAsked(hold) : null,
            TokenBlock = TokenBlock ?? 1,
            NeedsConfirm = Confirm ?? false,
        };
        return violation;
    }

    private RequestId ReadId(ref LimitViolation? violation)
    {
        if (RequestId is null)
        {
            return LockActors.RequestId.New();
        }

        if (!LockActors.RequestId.TryParse(RequestId, out var id))
        {
            violation ??= new("requestId", "requestId must be a UUID other than all zero.");
        }

        return id;
    }

    internal static HolderName ReadHolder(string? holder, ref LimitViolation? violation)
    {
        if (holder is null)
        {
            return default;
        }

        if (!HolderName.TryParse(holder, out var name, out var error))
        {
            violation ??= new("holder", error);
        }

        return name;
    }

    private ReentrancyScope ReadScope(ref LimitViolation? violation)
    {
        if (ReentrancyScope is null)
        {
            return default;
        }

        if (!LockActors.ReentrancyScope.TryParse(ReentrancyScope, out var scope))
        {
            violation ??= new("reentrancyScope", "reentrancyScope must be a UUID other than all zero.");
        }

        return scope;
    }

    private LeaseId ReadRaises(ref LimitViolation? violation)
    {
        if (Raises is null)
        {
            return default;
        }

        if (!LeaseId.TryParse(Raises, out var lease))
        {
            violation ??= new("raises", "raises must be a lease id: 32 hexadecimal digits.");
        }

        return lease;
    }

    private LockMode ReadMode(ref LimitViolation? violation)
    {
        if (!WireEnumNames.TryMode(Mode, out var mode))
        {
            violation ??= new("mode", $"mode is unknown; the modes are: {WireEnumNames.Modes}.");
        }

        return mode;
    }
}
