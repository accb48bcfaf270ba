namespace LockActors;

/// <summary>A request that waits while its caller holds other locks.</summary>
public sealed record DeadlockQuery
{
    /// <summary>How many locks one query names at the most: 64.</summary>
    public const int MaxHeld = 64;

    /// <summary>How long a wait is remembered at the most: 30 s.</summary>
    public static readonly TimeSpan LongestMemory = TimeSpan.FromSeconds(30);

    /// <summary>The request. Required.</summary>
    public required RequestId Request { get; init; }

    /// <summary>When the caller first asked for the lock, by its wall clock: of all who wait in a deadlock, the one who
    /// asked last gives up. Required; the same each time.</summary>
    public required DateTimeOffset AskedAt { get; init; }

    /// <summary>How long the locks remember that their holder waits: until the next query, and a while more. Default:
    /// <see cref="LongestMemory"/>, which is the most.</summary>
    public TimeSpan RememberFor { get; init; } = LongestMemory;

    /// <summary>The leases that are released only when the caller goes on. Required; at most
    /// <see cref="MaxHeld"/>.</summary>
    public required IReadOnlyList<HeldLock> Held { get; init; }
}
