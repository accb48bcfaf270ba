namespace LockActors.Contracts;

/// <summary>Marks the calls for a request that a standby has served. The grain then counts neither the timeout of its
/// detached waiter, nor the refusal of its try-acquire. A silo that does not know the mark ignores it.</summary>
internal static class ServedElsewhereEncoding
{
    private const string Entry = "lockactors.served-elsewhere";

    /// <summary>Marks the further calls of the calling async method.</summary>
    public static void Mark(Guid requestId, ClusterFeatures? cluster) =>
        RequestContext.Set(Entry, EntryValues.Of(requestId, cluster));

    /// <summary>Whether the current call is marked for a request.</summary>
    public static bool IsMarked(Guid requestId) => EntryValues.ReadId(RequestContext.Get(Entry)) == requestId;
}
