namespace LockActors.Jobs;

/// <summary>What came of one time of a schedule in this instance.</summary>
internal enum JobOutcome
{
    Succeeded,
    Elsewhere,
    Cancelled,
    Skipped,
    Missed,
    Failed,
    Lost,
}
