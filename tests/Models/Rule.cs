namespace LockActors.Models;

/// <summary>The rules of the protocol. Without any one of them, a lock has two holders or a token does not
/// rise.</summary>
public enum Rule
{
    /// <summary>Lease: a lock is granted only after the store said that it has the lease.</summary>
    StoreFirst,

    /// <summary>Lease: it is extended only while it stands in the store.</summary>
    ExtendCompares,

    /// <summary>Lease: a removal names it, and leaves another one alone.</summary>
    RemoveCompares,

    /// <summary>Lease: validity runs while the answer is on its way.</summary>
    CountFromCall,

    /// <summary>Lease: validity is shorter by what the holder's clock may lose.</summary>
    Drift,

    /// <summary>Lease: a store that forgot places none for a time to live.</summary>
    GracePeriod,

    /// <summary>Token: the store refuses one that is not above its fence.</summary>
    Fence,

    /// <summary>Token: the fence covers all that a client may give to its own waiters.</summary>
    FenceCoversBlock,

    /// <summary>Epoch: a silo that goes on with a lease that it found adds a token to it.</summary>
    GoingOnAddsToken,

    /// <summary>Epoch: without its holder's release, a lease with such a token is not taken back.</summary>
    TakeBackComparesEpoch,

    /// <summary>Epoch: nor is it placed again.</summary>
    RetryComparesEpoch,

    /// <summary>Hand-off: the next lease replaces only the one that it names.</summary>
    ReplaceCompares,

    /// <summary>Hand-off: until it is confirmed, a grant is valid no longer than its silo waits for that.</summary>
    ConfirmWindow,
}
