namespace LockActors;

/// <summary>The input of deadlock detection: a waiting request, and the locks that its caller holds while it
/// waits.</summary>
public sealed record DeadlockQuery
{
    /// <summary>The maximum number of held locks in one query: 64.</summary>
    public const int MaxHeld = 64;

    /// <summary>The maximum value of <see cref="RememberFor"/>: 30 s.</summary>
    public static readonly TimeSpan LongestMemory = TimeSpan.FromSeconds(30);

    /// <summary>The id of the waiting request. Required.</summary>
    public required RequestId Request { get; init; }

    /// <summary>When the caller first requested the lock, by its wall clock. The newest request in a deadlock is the
    /// victim. Required; send the same value in every query for a request.</summary>
    public required DateTimeOffset AskedAt { get; init; }

    /// <summary>How long the held locks remember that their holder is waiting. It should exceed the time until the next
    /// query. Default and maximum: <see cref="LongestMemory"/>.</summary>
    public TimeSpan RememberFor { get; init; } = LongestMemory;

    /// <summary>The leases that the caller holds while it waits. Required; at most <see cref="MaxHeld"/>.</summary>
    public required IReadOnlyList<HeldLock> Held { get; init; }
}
