namespace LockActors.Engine;

/// <summary>The purpose of a call to the lease store.</summary>
internal enum StoreCallPurpose
{
    None,
    Grant,
    Renew,

    /// <summary>Checks that the store still has the lease.</summary>
    Verify,
    Upgrade,
    Remove,
    RemoveOverlong,
    Load,
}
