namespace LockActors.Engine;

/// <summary>The timing of a lease store's wait queue, in which processes wait for each other's leases.</summary>
internal static class StoreWaitQueue
{
    /// <summary>The longest interval between polls of a waiting process. Each poll renews its entry in the queue, which
    /// lasts three times as long.</summary>
    public static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(500);
}
