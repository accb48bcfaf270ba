namespace LockActors.Client;

/// <summary>Options for a leader election.</summary>
public sealed record ElectionOptions
{
    /// <summary>The options for acquiring the leader's lock. The TTL is how long candidates wait after a leader
    /// crashes. The wait applies to one attempt, and attempts are repeated. Default: the defaults of
    /// <see cref="AcquireOptions"/>.</summary>
    public AcquireOptions Acquire { get; init; } = new();

    /// <summary>The delay before the next attempt after the service was unavailable or the leader's work failed.
    /// Default: 1 s; must be more than zero.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Called with exceptions from the leader's work, the callbacks and failed attempts. It must not throw.
    /// Default: null.</summary>
    public Action<Exception>? OnError { get; init; }
}
