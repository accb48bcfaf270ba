namespace LockActors.Monitoring;

/// <summary>One result of the store check, which examines whether a lease store is fit for locks.</summary>
public sealed record StoreFinding
{
    /// <summary>What was examined: <c>server</c>, <c>eviction</c>, <c>memory</c>, <c>persistence</c>, <c>replicas</c>,
    /// <c>access</c>, <c>proxy</c>, <c>failover</c>, <c>quorum</c>, <c>file</c>, <c>membership</c> or <c>silos</c>.
    /// Later releases may add subjects.</summary>
    public required string Subject { get; init; }

    /// <summary>How serious the finding is.</summary>
    public required StoreFindingLevel Level { get; init; }

    /// <summary>What was found on which server, what can go wrong, and what to change.</summary>
    public required string Message { get; init; }

    /// <summary>The id of the log event with the same message. Unlike the wording, it never changes.</summary>
    public int EventId { get; init; }

    /// <summary>Whether the finding is a warning or an error.</summary>
    internal bool IsProblem() => Level >= StoreFindingLevel.Warning;
}
