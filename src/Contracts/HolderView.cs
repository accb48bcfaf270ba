namespace LockActors.Contracts;

/// <summary>A holder on its way over the wire. The meaning of the members is that of
/// <see cref="HolderSnapshot"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.HolderView")]
public sealed record HolderView
{
    /// <summary>The name.</summary>
    [Id(0)]
    public string Name { get; init; } = "";

    /// <summary>The former name of <see cref="Name"/>.</summary>
    [Obsolete("Use Name.")]
    public string Owner
    {
        get => Name;
        init => Name = value;
    }

    /// <summary>The (first) fencing token.</summary>
    [Id(1)]
    public required long Token { get; init; }

    /// <summary>How the lease shares the lock.</summary>
    [Id(2)]
    public LockMode Mode { get; init; }

    /// <summary>How many times its re-entrancy scope holds the lock.</summary>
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

    /// <summary>False while a pushed grant waits for its confirmation.</summary>
    [Id(7)]
    public bool Confirmed { get; init; }

    /// <summary>How many permits of a semaphore it has.</summary>
    [Id(8)]
    public int Permits { get; init; }

    /// <summary>The locks that it waits for; null for none.</summary>
    [Id(9)]
    public string[]? WaitsFor { get; init; }

    /// <summary>Whether its client keeps the lease until others want the lock.</summary>
    [Id(10)]
    public bool Kept { get; init; }

    /// <summary>The name of the API key that asked for the lock over HTTP, where it is known.</summary>
    [Id(11)]
    public string? ApiKeyName { get; init; }

    internal static HolderView Of(HolderSnapshot holder) => new()
    {
        Name = holder.Name,
        Token = holder.Token.Value,
        Mode = holder.Mode,
        HoldCount = holder.HoldCount,
        ApiKeyName = holder.ApiKeyName,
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
        Ttl = Ttl,
        HeldFor = HeldFor,
        ExpiresIn = ExpiresIn,
        Confirmed = Confirmed,
        Permits = Permits,
        Kept = Kept,
        WaitsFor = [.. (WaitsFor ?? []).Select(LockKey.Parse)],
    };
}
