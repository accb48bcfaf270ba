using System.ComponentModel;
using System.Text.Json.Serialization;
using LockActors.Monitoring;

namespace LockActors.Wire;

/// <summary>The callers that are still waiting inside a client, in the body of <c>POST /v1/locks/{key}/waits</c>. They
/// count for 3 s, or until that client's next report.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BacklogBody
{
    /// <summary>A random number that identifies the client, from 0 to 9,007,199,254,740,991. Required.</summary>
    public long? ClientId { get; init; }

    /// <summary>The client's holder name. Required.</summary>
    public string? Process { get; init; }

    /// <summary>The number of callers that are waiting now, from 0 to 100,000. Required.</summary>
    public long? Count { get; init; }

    /// <summary>How long the first of them has waited, from 0 to 86,400,000. Default: 0.</summary>
    public long? LongestWaitMs { get; init; }

    /// <summary>How many callers have timed out or cancelled since the previous backlog, from 0 to 100,000. Default: 0.
    /// </summary>
    public long? Failed { get; init; }

    /// <summary>The total time that callers have waited behind other clients since the previous backlog, from 0 to
    /// 10,000,000,000. Default: 0.</summary>
    public long? WaitedForOthersMs { get; init; }

    internal static BacklogBody Of(BacklogReport report) => new()
    {
        ClientId = report.Id,
        Process = report.Process,
        Count = report.Count,
        LongestWaitMs = Math.Min(WireDurations.Floor(report.LongestWait), WaitCountItem.MaxWaitMs),
        Failed = report.Failed,
        WaitedForOthersMs = Math.Min(WireDurations.Floor(report.WaitedForOthers), WaitsBody.MaxWaitedMs),
    };

    /// <returns>Null if all fields are valid.</returns>
    internal LimitViolation? Check()
    {
        var number = WireLimits.Check("clientId", ClientId, CallerSummary.MaxId)
            ?? WireLimits.Check("count", Count, BacklogReport.MaxCount)
            ?? WireLimits.Check("longestWaitMs", LongestWaitMs ?? 0, WaitCountItem.MaxWaitMs)
            ?? WireLimits.Check("failed", Failed ?? 0, BacklogReport.MaxCount)
            ?? WireLimits.Check("waitedForOthersMs", WaitedForOthersMs ?? 0, WaitsBody.MaxWaitedMs);
        var error = number?.Message ?? TextValidation.Explain("process", Process, HolderName.MaxLength);
        return error is null ? null : new("backlog", $"backlog: {error}");
    }

    /// <summary>Converts a valid body.</summary>
    internal BacklogReport Read() =>
        new(ClientId!.Value, Process!, (int)Count!.Value, WireDurations.Read(LongestWaitMs ?? 0))
        {
            Failed = (int)(Failed ?? 0),
            WaitedForOthers = WireDurations.Read(WaitedForOthersMs ?? 0),
        };
}
