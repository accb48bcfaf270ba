namespace LockActors;

/// <summary>Why a request is cancelled.</summary>
internal enum CancelReason : byte
{
    /// <summary>Its caller has given it up.</summary>
    Cancelled,

    /// <summary>Its caller has given it up at the end of its wait, which is reported as a timeout.</summary>
    Timeout,

    /// <summary>Its wait has ended at a proxy, because it <see cref="LockRequest.OutlivesCall"/>. Its caller may have
    /// received the lock through another call, so a confirmed grant stays, and the cancellation is unavailable.
    /// </summary>
    ProxyTimeout,
}
