using System.Text.Json;
using LockActors.Monitoring;

namespace LockActors.Contracts;

/// <summary>Carries a part of a silo's contention history to or from a silo of release 0.9 or earlier, as a request for
/// its own history with a further request context entry. A silo that does not know that entry ignores it.</summary>
internal static class HistoryHandOverEncoding
{
    private const string Entry = "lockactors.history";

    /// <summary>The intervals that the current grain call carries; null if it has none.</summary>
    public static HistoryInterval[]? Current => RequestContext.Get(Entry) is string json
        ? JsonSerializer.Deserialize(json, MonitorJson.Default.HistoryIntervalArray)
        : null;

    /// <summary>The answer of a silo that has taken the intervals.</summary>
    public static byte[] Taken => [];

    /// <returns>Whether the silo has taken the intervals.</returns>
    public static async Task<bool> SendAsync(ILockMonitorGrain grain, HistoryInterval[] intervals)
    {
        RequestContext.Set(Entry, JsonSerializer.Serialize(intervals, MonitorJson.Default.HistoryIntervalArray));
        return await grain.OverviewAsync().ConfigureAwait(false) is [];
    }
}
