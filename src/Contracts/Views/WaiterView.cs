using System.ComponentModel;

namespace LockActors.Contracts;

/// <summary>The serializable form of <see cref="WaiterSnapshot"/>, for grain calls.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.WaiterView")]
public sealed record WaiterView
{
    /// <summary>The queue position, starting at 1.</summary>
    [Id(0)]
    public required int Position { get; init; }

    /// <summary>The waiter's name.</summary>
    [Id(1)]
    public string Name { get; init; } = "";

    /// <summary>Obsolete. The former name of <see cref="Name"/>.</summary>
    [Obsolete("Use Name.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Name;
        init => Name = value;
    }

    /// <summary>How long the request has been waiting.</summary>
    [Id(2)]
    public TimeSpan WaitedFor { get; init; }

    /// <summary>The time until the request's wait timeout.</summary>
    [Id(3)]
    public TimeSpan WaitLeft { get; init; }

    /// <summary>Whether the waiter's client is assumed to be connected: false after its connection broke, until it
    /// repeats its request.</summary>
    [Id(4)]
    public bool Connected { get; init; }

    /// <summary>The requested lock mode; exclusive if the silo does not report it.</summary>
    [Id(5)]
    public LockMode Mode { get; init; }

    /// <summary>The number of semaphore permits requested; 0 for the other modes.</summary>
    [Id(6)]
    public int Permits { get; init; }

    internal static WaiterView Of(WaiterSnapshot waiter) => new()
    {
        Position = waiter.Position,
        Name = waiter.Name,
        WaitedFor = waiter.WaitedFor,
        WaitLeft = waiter.WaitLeft,
        Connected = waiter.Connected,
        Mode = waiter.Mode,
        Permits = waiter.Permits,
    };

    internal WaiterSnapshot ToSnapshot() => new()
    {
        Position = Position,
        Name = Name,
        WaitedFor = WaitedFor,
        WaitLeft = WaitLeft,
        Connected = Connected,
        Mode = Mode,
        Permits = Permits,
    };
}
