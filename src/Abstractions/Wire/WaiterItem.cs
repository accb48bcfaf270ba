using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>A request that waits for a lock, in HTTP responses.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WaiterItem
{
    /// <summary>The queue position, starting at 1.</summary>
    public int Position { get; init; }

    /// <summary>The waiter's name, or a name derived from its request id. Always there.</summary>
    public string Name { get; init; } = "";

    /// <summary>Obsolete. The former name of <c>name</c>. Always there.</summary>
    [Obsolete("Use Name.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Name;
        init => Name = value ?? Name;
    }

    /// <summary>The requested lock mode: <c>shared</c>, <c>upgradeable</c> or <c>semaphore</c>; omitted for an
    /// exclusive lock.</summary>
    public string? Mode { get; init; }

    /// <summary>The number of semaphore permits requested; omitted for the other modes.</summary>
    public int? Permits { get; init; }

    /// <summary>How long the request has been waiting.</summary>
    public long WaitedForMs { get; init; }

    /// <summary>The time until the request's wait timeout.</summary>
    public long WaitLeftMs { get; init; }

    /// <summary>Whether the waiter's client is assumed to be connected: false after its connection broke, until it
    /// repeats its request.</summary>
    public bool Connected { get; init; }

    internal static WaiterItem Of(WaiterSnapshot waiter) => new()
    {
        Position = waiter.Position,
        Name = waiter.Name,
        Mode = WireEnumNames.UnlessExclusive(waiter.Mode),
        Permits = waiter.Permits > 0 ? waiter.Permits : null,
        WaitedForMs = WireDurations.Floor(waiter.WaitedFor),
        WaitLeftMs = WireDurations.Floor(waiter.WaitLeft),
        Connected = waiter.Connected,
    };

    internal WaiterSnapshot ToSnapshot() => new()
    {
        Position = Position,
        Name = Name,
        Mode = WireEnumNames.TryMode(Mode, out var mode) ? mode : default,
        Permits = Permits ?? 0,
        WaitedFor = WireDurations.Read(WaitedForMs),
        WaitLeft = WireDurations.Read(WaitLeftMs),
        Connected = Connected,
    };
}
