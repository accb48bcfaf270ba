namespace LockActors.Client;

/// <summary>A lock specification for acquiring several locks together: a key and the mode to acquire it in.</summary>
/// <param name="Key">The lock key.</param>
/// <param name="Mode">The lock mode. Default: exclusive.</param>
public readonly record struct LockWish(LockKey Key, LockMode Mode = LockMode.Exclusive)
{
    /// <summary>The semaphore's total number of permits. Default: 0, for the other modes.</summary>
    public int Limit { get; init; }

    /// <summary>The number of semaphore permits to acquire. Default: 0, which means one.</summary>
    public int Permits { get; init; }

    internal AcquireOptions Over(AcquireOptions options) => options with
    {
        Mode = Mode,
        Limit = Limit,
        Permits = Math.Max(1, Permits),
    };
}
