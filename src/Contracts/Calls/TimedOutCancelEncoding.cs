namespace LockActors.Contracts;

/// <summary>Encodes <see cref="IReportsTimeouts.TimeOutAsync"/> for a lock grain as a cancellation plus a request
/// context entry. A silo that does not know the entry only cancels the request.</summary>
internal static class TimedOutCancelEncoding
{
    private const string Entry = "lockactors.timed-out";

    /// <summary>Makes the call. It is asynchronous so that the entry does not stay in its caller's context.</summary>
    public static async ValueTask<CancelOutcome> SendAsync(ILockGrain grain, Guid requestId, ClusterFeatures? cluster)
    {
        RequestContext.Set(Entry, EntryValues.Of(requestId, cluster));
        return await grain.CancelAsync(requestId).ConfigureAwait(false);
    }

    /// <summary>Whether the current call reports the timeout of a request.</summary>
    public static bool IsTimeoutOf(Guid requestId) => EntryValues.ReadId(RequestContext.Get(Entry)) == requestId;
}
