using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>A lock's holder in HTTP responses. It does not contain the secret lease id.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HolderItem
{
    /// <summary>The holder's name, or a name derived from its request id. Always there.</summary>
    public string Name { get; init; } = "";

    /// <summary>Obsolete. The former name of <c>name</c>. Always there.</summary>
    [Obsolete("Use Name.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Name;
        init => Name = value ?? Name;
    }

    /// <summary>The fencing token of the lease; the first one if it has a block of tokens.</summary>
    public long Token { get; init; }

    /// <summary>The lock mode: <c>exclusive</c>, <c>shared</c>, <c>upgradeable</c> or <c>semaphore</c>.</summary>
    public string Mode { get; init; } = "exclusive";

    /// <summary>The number of semaphore permits held; omitted for the other modes.</summary>
    public int? Permits { get; init; }

    /// <summary>True if the client caches the lease until another client requests the lock; a cached lease may be in
    /// use or idle. Omitted otherwise.</summary>
    public bool? Kept { get; init; }

    /// <summary>The other locks that this holder has been waiting for, for at least 250 ms; omitted if there are
    /// none.</summary>
    public IReadOnlyList<string>? WaitsFor { get; init; }

    /// <summary>The number of re-entrant holds on the lease.</summary>
    public int HoldCount { get; init; } = 1;

    /// <summary>The time to live of the lease.</summary>
    public long TtlMs { get; init; }

    /// <summary>How long ago the lease was granted.</summary>
    public long HeldForMs { get; init; }

    /// <summary>The time until the lease expires unless it is renewed.</summary>
    public long ExpiresInMs { get; init; }

    /// <summary>The time since the last renewal; equal to <c>heldForMs</c> if the lease was never renewed. Null until
    /// the grant is confirmed.</summary>
    public long? SinceRenewalMs { get; init; }

    /// <summary>False while the grant is provisional: it was pushed to a waiter, which has not confirmed it
    /// yet.</summary>
    public bool Confirmed { get; init; } = true;

    /// <summary>The name of the API key that requested the lock over HTTP. Only sent to callers that may read all
    /// locks.</summary>
    public string? ApiKeyName { get; init; }

    /// <summary>The W3C trace id of the acquire that took the lease, if it was recorded.</summary>
    public string? TraceId { get; init; }

    /// <summary>The address of the silo in which the holder runs, if it is known. Only sent to callers that may read
    /// all locks.</summary>
    public string? Silo { get; init; }

    internal static HolderItem Of(HolderSnapshot holder) => new()
    {
        Name = holder.Name,
        Token = holder.Token.Value,
        Mode = WireEnumNames.Of(holder.Mode),
        Permits = holder.Permits == 0 ? null : holder.Permits,
        Kept = holder.Kept ? true : null,
        WaitsFor = holder.WaitsFor.Count == 0 ? null : [.. holder.WaitsFor.Select(static key => key.Value)],
        HoldCount = holder.HoldCount,
        ApiKeyName = holder.ApiKeyName,
        TraceId = holder.TraceId,
        Silo = holder.Silo,
        TtlMs = WireDurations.Ceiling(holder.Ttl),
        HeldForMs = WireDurations.Floor(holder.HeldFor),
        ExpiresInMs = WireDurations.Floor(holder.ExpiresIn),
        SinceRenewalMs = holder.Confirmed ? WireDurations.Floor(SinceRenewal(holder)) : null,
        Confirmed = holder.Confirmed,
    };

    internal HolderSnapshot ToSnapshot() => new()
    {
        Name = Name,
        Token = new FencingToken(Token),
        Mode = WireEnumNames.TryMode(Mode, out var mode) ? mode : default,
        Permits = Permits ?? 0,
        Kept = Kept ?? false,
        WaitsFor = [.. (WaitsFor ?? []).Select(LockKey.Parse)],
        HoldCount = HoldCount,
        ApiKeyName = ApiKeyName,
        TraceId = TraceId,
        Silo = Silo,
        Ttl = WireDurations.Read(TtlMs),
        HeldFor = WireDurations.Read(HeldForMs),
        ExpiresIn = WireDurations.Read(ExpiresInMs),
        Confirmed = Confirmed,
    };

    /// <summary>Each renewal resets the lease to its full TTL, so the elapsed part of the TTL is the time since the
    /// last renewal.</summary>
    private static TimeSpan SinceRenewal(HolderSnapshot holder)
    {
        var elapsed = Drift.GrantorDeadline(TimeSpan.Zero, holder.Ttl) - holder.ExpiresIn;
        if (elapsed < TimeSpan.Zero)
        {
            return TimeSpan.Zero;
        }

        return elapsed < holder.HeldFor ? elapsed : holder.HeldFor;
    }
}
