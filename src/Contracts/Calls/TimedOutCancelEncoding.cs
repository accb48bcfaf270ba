namespace LockActors.Contracts;

/// <summary>Encodes the <see cref="CancelReason"/> of a cancellation for a lock grain in request context entries.
/// A silo that does not know them only cancels the request.</summary>
internal static class TimedOutCancelEncoding
{
    private const string Entry = "lockactors.timed-out";
    private const string ProxyEntry = "lockactors.timed-out-at-proxy";

    /// <summary>Makes the call. It is asynchronous so that the entries do not stay in its caller's context.</summary>
    public static async ValueTask<CancelOutcome> SendAsync(
        ILockGrain grain, Guid requestId, CancelReason reason, ClusterFeatures? cluster)
    {
        var value = EntryValues.Of(requestId, cluster);
        RequestContext.Set(Entry, value);
        if (reason == CancelReason.ProxyTimeout)
        {
            RequestContext.Set(ProxyEntry, value);
        }

        return await grain.CancelAsync(requestId).ConfigureAwait(false);
    }

    /// <summary>Why the current call cancels a request.</summary>
    public static CancelReason ReasonOf(Guid requestId) => Names(ProxyEntry, requestId) ? CancelReason.ProxyTimeout
        : Names(Entry, requestId) ? CancelReason.Timeout
        : CancelReason.Cancelled;

    private static bool Names(string entry, Guid requestId) =>
        EntryValues.ReadId(RequestContext.Get(entry)) == requestId;
}
