using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>What a <see cref="WaitReporter"/> has to say about one key.</summary>
/// <param name="Context">The context of one of its callers, which the application's call filters admit.</param>
internal readonly record struct WaitReport(LockKey Key, CallerSummary Summary, ICallerContext? Context = null)
{
    /// <summary>Sends reports.</summary>
    /// <returns>For each, the result of <see cref="ICallerSummaryRecorder.RecordAsync"/>.</returns>
    public delegate Task<bool>[] Sender(WaitReport[] reports);

    /// <summary>A sender that makes one call for each report.</summary>
    public static Sender EachTo(ICallerSummaryRecorder recorder) =>
        reports => Array.ConvertAll(reports, report => report.SendAsync(recorder));

    private async Task<bool> SendAsync(ICallerSummaryRecorder recorder) => await Context
        .Call(static it => it.recorder.RecordAsync(it.Key, it.Summary), (recorder, Key, Summary)).ConfigureAwait(false);
}
