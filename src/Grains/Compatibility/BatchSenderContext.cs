using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>A client of release 0.6 sends a batch of renewals in the request context of its first lease that has one.
/// Only the entries that call filters have added to that context are meant for all leases.</summary>
internal static class BatchSenderContext
{
    /// <summary>Removes that lease's entries from the current request context.</summary>
    public static void Remove(RenewCall[] calls)
    {
        if (Array.Find(calls, static call => call.Context is not null).Context is { } sender)
        {
            ContextEntries.Remove(sender.Keys);
        }
    }
}
