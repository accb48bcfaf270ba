using System.ComponentModel;

namespace LockActors.Contracts;

/// <summary>The serializable form of <see cref="HolderSnapshot"/>, for grain calls.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.HolderView")]
public sealed record HolderView
{
    /// <summary>The holder's name.</summary>
    [Id(0)]
    public string Name { get; init; } = "";

    /// <summary>Obsolete. The former name of <see cref="Name"/>.</summary>
    [Obsolete("Use Name.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Name;
        init => Name = value;
    }

    /// <summary>The fencing token of the lease; the first one if it has a block of tokens.</summary>
    [Id(1)]
    public required long Token { get; init; }

    /// <summary>The lock mode of the lease.</summary>
    [Id(2)]
    public LockMode Mode { get; init; }

    /// <summary>The number of re-entrant holds on the lease.</summary>
    [Id(3)]
    public int HoldCount { get; init; }

    /// <summary>The time to live of the lease.</summary>
    [Id(4)]
    public TimeSpan Ttl { get; init; }

    /// <summary>How long ago the lease was granted.</summary>
    [Id(5)]
    public TimeSpan HeldFor { get; init; }

    /// <summary>The time until the lease expires.</summary>
    [Id(6)]
    public TimeSpan ExpiresIn { get; init; }

    /// <summary>False while the grant is provisional: it was pushed to a waiter, which has not confirmed it
    /// yet.</summary>
    [Id(7)]
    public bool Confirmed { get; init; }

    /// <summary>The number of semaphore permits held.</summary>
    [Id(8)]
    public int Permits { get; init; }

    /// <summary>The keys of the locks that the holder waits for; null if there are none.</summary>
    [Id(9)]
    public string[]? WaitsFor { get; init; }

    /// <summary>Whether the client caches the lease until another client requests the lock.</summary>
    [Id(10)]
    public bool Kept { get; init; }

    /// <summary>The name of the API key that requested the lock over HTTP, if known.</summary>
    [Id(11)]
    public string? ApiKeyName { get; init; }

    /// <summary>The W3C trace id of the acquire that took the lease, if it was recorded.</summary>
    [Id(12)]
    public string? TraceId { get; init; }

    /// <summary>The address of the silo in which the holder runs, if it is known.</summary>
    [Id(13)]
    public string? Silo { get; init; }

    internal static HolderView Of(HolderSnapshot holder) => new()
    {
        Name = holder.Name,
        Token = holder.Token.Value,
        Mode = holder.Mode,
        HoldCount = holder.HoldCount,
        ApiKeyName = holder.ApiKeyName,
        TraceId = holder.TraceId,
        Silo = holder.Silo,
        Ttl = holder.Ttl,
        HeldFor = holder.HeldFor,
        ExpiresIn = holder.ExpiresIn,
        Confirmed = holder.Confirmed,
        Permits = holder.Permits,
        Kept = holder.Kept,
        WaitsFor = holder.WaitsFor.Count == 0 ? null : [.. holder.WaitsFor.Select(static key => key.Value)],
    };

    internal HolderSnapshot ToSnapshot() => new()
    {
        Name = Name,
        Token = new FencingToken(Token),
        Mode = Mode,
        HoldCount = HoldCount,
        ApiKeyName = ApiKeyName,
        TraceId = TraceId,
        Silo = Silo,
        Ttl = Ttl,
        HeldFor = HeldFor,
        ExpiresIn = ExpiresIn,
        Confirmed = Confirmed,
        Permits = Permits,
        Kept = Kept,
        WaitsFor = [.. (WaitsFor ?? []).Select(LockKey.Parse)],
    };
}
