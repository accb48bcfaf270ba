namespace LockActors.Engine;

/// <summary>What a <see cref="ScopeJournal"/> says about one hold. A hold only moves on to a later state, so the
/// journals of several masters can be merged.</summary>
internal enum HoldState : byte
{
    /// <summary>It is provisional, and is withdrawn unless its caller confirms it.</summary>
    Unconfirmed,

    Held,

    /// <summary>Its work is done, and it only keeps the lock taken until the lease expires.</summary>
    Done,

    /// <summary>Its caller has released or cancelled it.</summary>
    Ended,
}
