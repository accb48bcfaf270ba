namespace LockActors.Contracts;

/// <summary>Encodes the confirmation of one hold of a re-entrancy scope as a confirmation of its lease plus a request
/// context entry. Without the entry, or on a silo that does not know it, it confirms all holds.</summary>
internal static class ConfirmEncoding
{
    private const string Entry = "lockactors.confirm";

    /// <summary>The hold that the current call names, or null.</summary>
    public static RequestId? Hold => EntryValues.ReadId(RequestContext.Get(Entry)) is { } id ? new RequestId(id) : null;

    /// <summary>Makes the call. It is asynchronous so that the entry does not stay in its caller's context.</summary>
    /// <param name="hold">The request of the hold. The default id confirms no hold, and only claims the lease.</param>
    /// <param name="cluster">The silos that may get the call. Default: they are unknown.</param>
    public static async ValueTask<RenewResult> SendAsync(
        ILockGrain grain, LeaseId lease, RequestId hold, ClusterFeatures? cluster = null)
    {
        RequestContext.Set(Entry, EntryValues.OfConfirmedHold(hold.Value, cluster));
        return await grain.ConfirmAsync(lease.ToBits()).ConfigureAwait(false);
    }
}
