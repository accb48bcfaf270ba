namespace LockActors.Jobs;

/// <summary>The outcome of one occurrence in this instance.</summary>
internal enum JobOutcome
{
    Succeeded,

    /// <summary>Another instance claimed the occurrence, and did not crash before it finished.</summary>
    Elsewhere,

    Cancelled,
    Skipped,
    Missed,
    Failed,
    Lost,

    /// <summary>Another instance started the occurrence, and did not record its completion.</summary>
    Interrupted,
}
