using System.Text.Json;
using LockActors.Monitoring;

namespace LockActors.Contracts;

/// <summary>Encodes a <see cref="CallerSummary"/> for a lock grain as the cancellation of no request, plus a request
/// context entry. A silo that does not know the entry ignores it, and a call filter that admits the lock's callers
/// admits it.</summary>
internal static class CallerSummaryEncoding
{
    private const string Entry = "lockactors.caller-summary";

    /// <summary>The summary that the current grain call carries; null if it has none.</summary>
    public static CallerSummary? Current => RequestContext.Get(Entry) is string json
        ? JsonSerializer.Deserialize(json, MonitorJson.Default.CallerSummary)
        : null;

    /// <summary>Makes the call. It is asynchronous so that the entry does not stay in its caller's context.</summary>
    public static async ValueTask<CancelOutcome> SendAsync(ILockGrain grain, CallerSummary summary)
    {
        RequestContext.Set(Entry, JsonSerializer.Serialize(summary, MonitorJson.Default.CallerSummary));
        return await grain.CancelAsync(Guid.Empty).ConfigureAwait(false);
    }
}
