namespace LockActors.Jobs;

/// <summary>What came of one occurrence in this instance.</summary>
internal enum JobOutcome
{
    Succeeded,

    /// <summary>Another instance has claimed it, and did not vanish before its end.</summary>
    Elsewhere,

    Cancelled,
    Skipped,
    Missed,
    Failed,
    Lost,

    /// <summary>Another instance began it, and did not record its end.</summary>
    Interrupted,
}
