namespace LockActors.Engine;

/// <summary>What a machine does about <see cref="Evidence"/>.</summary>
internal enum Reaction : byte
{
    /// <summary>The lease still counts as held.</summary>
    Keep,

    /// <summary>Extends the lease. That restores it after a data loss, and is otherwise refused.</summary>
    Rewrite,

    /// <summary>Loads the key, to learn why the store has refused.</summary>
    Load,

    /// <summary>Assumes that the lease was written again with the stored fencing counter as its token, and repeats the
    /// claim.</summary>
    TakeToken,

    /// <summary>Raises the fencing counter in memory to the stored one, and repeats the claim.</summary>
    RaiseFence,

    /// <summary>Assumes that the lease has unknown holders until the stored lease expires, and repeats the claim.
    /// </summary>
    ExpectUnknownHolders,

    /// <summary>Claims the lease again from its earlier id.</summary>
    RepeatClaim,

    /// <summary>Removes the lease that was found, and then restores its own.</summary>
    RemoveOutdated,

    /// <summary>Takes the scope's holds from the store, and runs the unanswered calls again.</summary>
    ReloadHolds,

    /// <summary>Recovers the lease that was found instead of its own, and runs the unanswered calls again.</summary>
    Adopt,

    /// <summary>Forgets a shared lease whose holders another activation has served, and runs the unanswered calls
    /// again.</summary>
    Forget,

    /// <summary>Ends the lease. The lock is free at once.</summary>
    End,

    /// <summary>Ends the lease, and runs its unanswered re-entries again as new requests.</summary>
    EndAndRetry,

    /// <summary>Ends the lease, and grants nothing until it would have expired, because its holders may not know.
    /// </summary>
    Lose,
}
