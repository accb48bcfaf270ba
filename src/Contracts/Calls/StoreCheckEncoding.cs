namespace LockActors.Contracts;

/// <summary>Asks a silo only for the findings of its store, as <see cref="ILockMonitorGrain.DescribeAsync"/> with a
/// request context entry. A silo that does not know the entry reports no findings.</summary>
internal static class StoreCheckEncoding
{
    private const string Entry = "lockactors.store-findings";

    /// <summary>Whether the current grain call is such a call.</summary>
    public static bool IsCurrent => EntryValues.IsTrue(RequestContext.Get(Entry));

    /// <summary>Makes the call. The method is asynchronous so that the entry does not stay in its caller's context.
    /// </summary>
    public static async ValueTask<byte[]?> SendAsync(ILockMonitorGrain grain, ClusterFeatures? cluster)
    {
        RequestContext.Set(Entry, EntryValues.TrueFor(cluster));
        return await grain.DescribeAsync(withMasters: false).ConfigureAwait(false);
    }
}
