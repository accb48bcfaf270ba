namespace LockActors;

/// <summary>The state of a lock.</summary>
public enum LockState
{
    /// <summary>The lock has neither a holder nor a waiter.</summary>
    Free = 0,

    /// <summary>A client holds the lock.</summary>
    Held = 1,

    /// <summary>A grant is being written to the lease store.</summary>
    Granting = 2,

    /// <summary>A client outside this service holds the lock's key in the lease store.</summary>
    HeldOutside = 3,

    /// <summary>Granting is paused after a lease expired (lock delay), or because the lease store has not
    /// answered yet.</summary>
    Paused = 4,

    /// <summary>The lock's key in the lease store has a longer TTL than this service ever sets, because the Redis clock
    /// went back or a client outside this service set it. Revoking the lock removes the key.</summary>
    HeldOverlong = 5,
}
