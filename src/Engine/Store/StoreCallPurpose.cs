namespace LockActors.Engine;

/// <summary>The purpose of a call to the lease store.</summary>
internal enum StoreCallPurpose
{
    None,
    Grant,
    Renew,

    /// <summary>Checks that the store still has the lease.</summary>
    Verify,

    /// <summary>Records that the holder of an exclusive lease has finished its work (<see cref="Holder.IsDone"/>), and
    /// leaves the lease's expiry as it is.</summary>
    MarkDone,
    Upgrade,
    Remove,
    RemoveOverlong,
    Load,
}
