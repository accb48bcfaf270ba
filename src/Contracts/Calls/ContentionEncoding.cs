using System.Text.Json;
using LockActors.Monitoring;

namespace LockActors.Contracts;

/// <summary>Asks a silo for its contention history, as <see cref="ILockMonitorGrain.OverviewAsync"/> with a request
/// context entry. A silo that does not know the entry ignores it, whereas it would log an unknown method as an error.
/// </summary>
internal static class ContentionEncoding
{
    private const string Entry = "lockactors.contention";

    /// <summary>The window that the current grain call asks for; null if it is not such a call.</summary>
    public static ContentionWindow? Current => RequestContext.Get(Entry) is string json
        ? JsonSerializer.Deserialize(json, MonitorJson.Default.ContentionWindow)
        : null;

    /// <returns>Null if the silo keeps no history.</returns>
    public static async ValueTask<LockContention?> SendAsync(ILockMonitorGrain grain, ContentionWindow window)
    {
        RequestContext.Set(Entry, JsonSerializer.Serialize(window, MonitorJson.Default.ContentionWindow));
        return await grain.OverviewAsync().ConfigureAwait(false) is { } json
            && JsonSerializer.Deserialize(json, MonitorJson.Default.LockContention) is { Step.Ticks: > 0 } report
            ? report
            : null;
    }
}
