namespace LockActors.Engine;

/// <summary>A fact that an answer from memory relies on, and that another instance may have invalidated.</summary>
internal enum Assertion : byte
{
    /// <summary>A confirmed holder still has its lease, and is not done. A re-entry, a repeated acquire and a repeated
    /// confirmation rely on that.</summary>
    HolderIsUnchanged,

    /// <summary>The lease still keeps a request out, so that it is refused or goes on waiting.</summary>
    LockIsTaken,

    /// <summary>A holder whose lease has expired or vanished here has lost its lock, which is reported.</summary>
    HolderHasLostItsLock,

    /// <summary>A lease that has ended here cannot be renewed elsewhere, so that its revoke has succeeded.</summary>
    RevokeHasEndedLease,

    /// <summary>The holds that are known here are all that the scope has.</summary>
    ScopeHasNoOtherHold,

    /// <summary>A lease id that is unknown here is not held.</summary>
    UnknownLeaseIsNotHeld,

    /// <summary>A request that is unknown here holds nothing that its cancellation must release.</summary>
    UnknownRequestHoldsNothing,

    /// <summary>A scope that is unknown here holds nothing that it could re-enter.</summary>
    UnknownScopeHoldsNothing,

    /// <summary>A request whose call is late has not been granted by another activation.</summary>
    LateRequestHoldsNothing,

    /// <summary>The stored lease that keeps a request out is not that of the same request.</summary>
    RefusedRequestHoldsNothing,

    /// <summary>A reader that has expired here has not become the writer at another activation.</summary>
    ExpiredReaderIsNoWriter,
}
