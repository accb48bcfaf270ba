using LockActors.Monitoring;

namespace LockActors.Client.Http;

/// <summary>Remembers which reports of waits a lock server takes. One of release 0.7 takes none, one of 0.8 refuses
/// backlogs and takes summaries, and one of 0.9 refuses a batch with reports.</summary>
internal sealed class ReportSupport(TimeProvider time)
{
    private readonly SuspendableFeature _summaries = new(time);
    private readonly SuspendableFeature _backlogs = new(time);
    private readonly SuspendableFeature _batches = new(time);
    private volatile bool _wasAccepted;

    public bool TakesBatches => _batches.IsAvailable;

    /// <summary>Whether reports must go one at a time, until one is accepted. A server of release 0.7 counts each
    /// against the API key's rate limit, and so gets only the first.</summary>
    public bool IsUnproven => !_wasAccepted;

    public bool Takes(CallerSummary report) => FeatureOf(report).IsAvailable;

    public void OnAccepted() => _wasAccepted = true;

    public void OnRefused(CallerSummary report)
    {
        _wasAccepted = false;
        FeatureOf(report).Suspend();
    }

    public void OnBatchRefused() => _batches.Suspend();

    private SuspendableFeature FeatureOf(CallerSummary report) => report.Backlog is null ? _summaries : _backlogs;
}
