namespace LockActors.Monitoring;

/// <summary>Passes what the callers of another process have experienced to the contention history.</summary>
internal interface ICallerSummaryRecorder
{
    /// <returns>False if an outage kept the summary from the history, so that it is worth sending again.</returns>
    ValueTask<bool> RecordAsync(LockKey key, CallerSummary summary);
}
