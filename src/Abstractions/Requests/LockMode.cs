namespace LockActors;

/// <summary>Specifies whether a lock is held exclusively or shared with other holders.</summary>
public enum LockMode
{
    /// <summary>One holder at a time. The default.</summary>
    Exclusive = 0,

    /// <summary>A read lock: any number of shared holders at a time, but no exclusive holder (writer). Concurrent
    /// holders have the same fencing token.</summary>
    Shared = 1,

    /// <summary>An upgradeable read lock: like <see cref="Shared"/>, but for one holder at a time, which can upgrade to
    /// exclusive without releasing the lock.</summary>
    Upgradeable = 2,

    /// <summary>A counting semaphore: as many holders at a time as there are permits. Their fencing tokens identify
    /// them, but cannot be used for fencing.</summary>
    Semaphore = 3,
}
