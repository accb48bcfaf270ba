using System.Net.Http.Json;
using LockActors.Monitoring;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>Compares the contention report of the silos with the calls of their clients. A killed process takes its
/// counts with it, so after faults the report must only not look healthy.</summary>
internal sealed class ContentionCheck(LockContention report, IEnumerable<Call> calls)
{
    /// <summary>Fewer failures may all be in the last summary of a client, which is not sent yet.</summary>
    private const int FewestToShow = 50;

    private readonly List<Call> _acquires =
    [
        .. calls.Where(static call => call is { Instance: Load.ClusterInstance, Verb: not Verb.Revoke }),
    ];

    private int Refused => _acquires.Count(static call => call is { Answer: Answer.No, Wait.Ticks: 0 });

    private int Timeouts => _acquires.Count(static call => call is { Answer: Answer.No, Wait.Ticks: > 0 });

    private int Failed => _acquires.Count(static call => !call.IsGrant && call.Failure is not null);

    private long ReportedRefused => report.Families.Sum(static family => family.Failures!.Refused);

    private long ReportedTimeouts => report.Families.Sum(static family => family.Timeouts);

    private long ReportedFailed => report.Families.Select(static family => family.Failures!)
        .Sum(static of => of.StoreUnavailable + of.SiloUnavailable + of.Overloaded + of.Rejected);

    private bool NamesAGap => (report.Lost ?? report.Unreachable) is not null;

    /// <returns>Null if no silo answers in time, as on a busy machine.</returns>
    public static async Task<LockContention?> ReadAsync(Fleet fleet)
    {
        using var http = new HttpClient { Timeout = HealthyRun.Patience };
        foreach (var server in fleet.Servers)
        {
            try
            {
                return await http.GetFromJsonAsync(
                    new Uri(server, "/v1/contention"), MonitorJson.Default.LockContention);
            }
            catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException)
            {
                // The other silo may answer.
            }
        }

        return null;
    }

    /// <param name="hasDrained">Whether a silo has shut down, which on a busy machine may lose its history.</param>
    /// <param name="isHealthy">Whether the run had neither faults nor stalls.</param>
    public IEnumerable<string> FindProblems(bool hasDrained, bool isHealthy)
    {
        if (NamesAGap)
        {
            yield break;
        }

        // A slow call may have been repeated, or counted as failed at a server just before it succeeded.
        var isExact = isHealthy && Timeouts + Failed == 0
            && _acquires.TrueForAll(static call => call.Answered - call.Asked < HealthyRun.Stall);
        if (isExact && (ReportedRefused < Refused || ReportedTimeouts + ReportedFailed > 0))
        {
            yield return $"The contention report differs from what the callers saw: {this}.";
        }

        if (!hasDrained && Timeouts + Failed >= FewestToShow && ReportedTimeouts + ReportedFailed == 0)
        {
            yield return $"The contention report has neither failures nor a missing silo: {this}.";
        }
    }

    public override string ToString() =>
        $"{ReportedRefused} of {Refused} refusals, {ReportedTimeouts} of {Timeouts} timeouts, "
        + $"{ReportedFailed} of {Failed} failures{(NamesAGap ? ", and a silo whose data is missing" : "")}";
}
