namespace LockActors.Engine;

/// <summary>What a machine knows about the stored lease of its key. A grant or a load creates it, the end of the lease
/// resets it, and in between only <see cref="After"/> changes it.</summary>
internal readonly record struct LeaseKnowledge(LeaseState State)
{
    /// <summary>Whether the store has reported possible data loss since the last extension.</summary>
    public bool MayBeLost { get; private init; }

    /// <summary>Whether no holder may join until the lease has been extended, because it may have ended.</summary>
    public bool IsClosed { get; private init; }

    /// <summary>Whether all holders of an adopted shared lease were loaded from its journal.</summary>
    public bool HasLoadedHolders { get; private init; }

    /// <summary>Whether a migration has brought the holders, so that none can be missing because a replica lacked it.
    /// </summary>
    public bool HasMigratedHolders { get; private init; }

    /// <summary>Whether a claim of the shared lease has been sent. Its previous owner stops restoring the lease once it
    /// sees that claim, even if the claim's outcome is unknown here.</summary>
    public bool HasSentClaim { get; private init; }

    public LeaseKnowledge After(LeaseEvent change) => (change, State) switch
    {
        (LeaseEvent.KeyRead, LeaseState.Unloaded) => new(LeaseState.Free),
        (LeaseEvent.AllHoldersLoaded, _) => this with { HasLoadedHolders = true },
        (LeaseEvent.AllHoldersMigrated, _) => this with { HasMigratedHolders = true },
        (LeaseEvent.ClaimSent, _) => this with { HasSentClaim = true },
        (LeaseEvent.HandedOver, LeaseState.Recovered) => this with { State = LeaseState.Inherited },
        (LeaseEvent.Extended, LeaseState.Recovered or LeaseState.Inherited) =>
            this with { State = LeaseState.Claimed, MayBeLost = false, IsClosed = false },
        (LeaseEvent.Extended, _) => this with { MayBeLost = false, IsClosed = false },
        (LeaseEvent.ClaimedElsewhere or LeaseEvent.ChangedElsewhere, LeaseState.Recovered) =>
            this with { IsClosed = false },
        (LeaseEvent.ClaimedElsewhere, _) => this with { State = LeaseState.Claimed, IsClosed = false },
        (LeaseEvent.ChangedElsewhere, _) => this with { State = LeaseState.Inherited, IsClosed = false },
        (LeaseEvent.DataLost, _) => this with { MayBeLost = true },
        (LeaseEvent.RestoredElsewhere, _) =>
            this with { State = LeaseState.Inherited, MayBeLost = true, HasLoadedHolders = false },
        (LeaseEvent.MayHaveEnded, _) => this with { IsClosed = true },
        _ => this,
    };
}
