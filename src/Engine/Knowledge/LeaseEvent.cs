namespace LockActors.Engine;

/// <summary>What changes the <see cref="LeaseKnowledge"/> of a machine.</summary>
internal enum LeaseEvent : byte
{
    /// <summary>The first load has completed, or the reply to a write has shown that the key has no other lease.
    /// </summary>
    KeyRead,

    /// <summary>The journal of a recovered lease lists all of its holders.</summary>
    AllHoldersLoaded,

    /// <summary>The migration state is that of an activation which knew the holders without asking the store.
    /// </summary>
    AllHoldersMigrated,

    /// <summary>An extension that gives a shared lease this machine's id is on its way to the store.</summary>
    ClaimSent,

    /// <summary>The previous owner has handed the lease over, in a migration or at a standby's return.</summary>
    HandedOver,

    /// <summary>The store has accepted an extension.</summary>
    Extended,

    /// <summary>A load shows that another activation has claimed the lease of a scope, and added no hold.</summary>
    ClaimedElsewhere,

    /// <summary>A load shows that another activation may have changed the holds of a scope.</summary>
    ChangedElsewhere,

    /// <summary>The store has reported that it may have lost data.</summary>
    DataLost,

    /// <summary>Another activation has restored a shared lease after a data loss, perhaps without some holders.
    /// </summary>
    RestoredElsewhere,

    /// <summary>The lease in memory may be outdated, because another activation may have ended or renewed one of its
    /// holders. No new holder may join until the lease has been extended.</summary>
    MayHaveEnded,
}
