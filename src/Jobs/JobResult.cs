namespace LockActors.Jobs;

/// <summary>The outcome of an occurrence in this instance, with the details of its run if there was one.</summary>
internal sealed record JobResult(JobOutcome Outcome)
{
    public (DateTimeOffset BegunAt, TimeSpan Duration)? Run { get; init; }

    /// <summary>Whether the run was cancelled before it returned, so that its work may be incomplete.</summary>
    public bool WasCancelled { get; init; }

    /// <summary>Why the occurrence was missed; null if it passed the misfire threshold.</summary>
    public string? Cause { get; init; }

    /// <summary>Whether a missed occurrence may have run before the lease store lost its data.</summary>
    public bool MayHaveRun { get; init; }

    /// <summary>What the job threw.</summary>
    public Exception? Error { get; init; }
}
