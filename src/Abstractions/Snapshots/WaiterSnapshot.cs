namespace LockActors;

/// <summary>A snapshot of a request that waits for a lock, for monitoring.</summary>
public sealed partial record WaiterSnapshot
{
    /// <summary>The queue position, starting at 1.</summary>
    public required int Position { get; init; }

    /// <summary>The waiter's name, or a name derived from its request id.</summary>
    public string Name { get; init; } = "";

    /// <summary>The requested lock mode. An upgrade waits for <see cref="LockMode.Exclusive"/>. Default:
    /// <see cref="LockMode.Exclusive"/>, also if the server reports no mode.</summary>
    public LockMode Mode { get; init; }

    /// <summary>The number of semaphore permits requested. Default: 0, for the other modes.</summary>
    public int Permits { get; init; }

    /// <summary>How long the request has been waiting.</summary>
    public TimeSpan WaitedFor { get; init; }

    /// <summary>The time until the request's wait timeout.</summary>
    public TimeSpan WaitLeft { get; init; }

    /// <summary>Whether the waiter's client is assumed to be connected: false after its connection broke, until it
    /// repeats its request.</summary>
    public bool Connected { get; init; }
}
