namespace LockActors;

/// <summary>The callers that wait for a lock inside one client, as that client last reported them.</summary>
public sealed record BacklogSnapshot
{
    /// <summary>The client's holder name, which by default names its process.</summary>
    public required string Process { get; init; }

    /// <summary>The number of waiting callers.</summary>
    public int Count { get; init; }

    /// <summary>How long the first of them had waited.</summary>
    public TimeSpan LongestWait { get; init; }
}
