namespace LockActors.Engine;

/// <summary>What the lease store is asked for.</summary>
internal enum Purpose
{
    None,
    Grant,
    Renew,

    /// <summary>Whether a lease that was found there is there still.</summary>
    Verify,
    Upgrade,
    Remove,
    RemoveOverlong,
    Load,
}
