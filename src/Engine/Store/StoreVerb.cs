namespace LockActors.Engine;

/// <summary>The operations of a lease store. Each change is conditional and idempotent.</summary>
public enum StoreVerb
{
    /// <summary>No operation.</summary>
    None = 0,

    /// <summary>Writes a lease if the lock is free.</summary>
    Place,

    /// <summary>Atomically replaces an old lease with a new one, in a hand-off.</summary>
    Replace,

    /// <summary>Extends a stored lease.</summary>
    Extend,

    /// <summary>Removes a stored lease.</summary>
    Remove,

    /// <summary>Removes an entry that lasts longer than any lease can (<see cref="StoreEffect.Longest"/>).</summary>
    RemoveOverlong,

    /// <summary>Reads the leases and the fencing counter. Only the machine of a lock actor requests this.</summary>
    Load,
}
