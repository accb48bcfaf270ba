using static LockActors.Engine.EvidenceKind;

namespace LockActors.Engine;

/// <summary>Says what a machine does when the store contradicts the lease in its memory. The first matching row
/// applies. docs/internals/STANDBYS.md shows the same table.</summary>
internal static class ReplyTable
{
    public static Reaction ReactionTo(in Evidence evidence, Situation situation) =>
        (evidence.Kind, evidence.ShowsEnd, situation) switch
        {
            // The claim of a shared lease is refused. Without a complete journal, no load could show the new holders.
            (LaterToken, _, { ConsultsStore: false }) => Reaction.TakeToken,
            (LaterToken, _, _) => Reaction.RaiseFence,
            (LaterExpiry, _, { IsUnclaimed: true, Kind: LeaseKind.SharedWithJournal }) => Reaction.Load,
            (LaterExpiry, _, _) => Reaction.ExpectUnknownHolders,

            // An extension is refused, but the lease may go on: under another activation's id, in a later epoch, as the
            // read lock of an upgrade that was undone, or behind an outdated lease that a standby has restored.
            (OtherLease or NoLease, _, { IsOnSilo: true, IsShared: true }) => Reaction.Load,
            (OtherLease, _, { Kind: LeaseKind.Scope or LeaseKind.ScopeWithJournal }) => Reaction.Load,
            (OtherLease, _, { IsOnSilo: true, State: LeaseState.Recovered }) => Reaction.Load,
            (OtherLease, _, { Mode: StoreMode.SiloWithJournals, MayBeLost: true }) => Reaction.Load,
            (OtherLease, _, { Mode: StoreMode.SiloWithJournals, State: LeaseState.Inherited }) => Reaction.Load,
            (OtherLease, _, { Mode: StoreMode.SiloWithJournals, State: LeaseState.Claimed }) => Reaction.Load,

            // The lease is gone. After a data loss, or if only this machine serves its holders, the counter proves
            // nothing.
            (OtherLease or NoLease or GoneAtExtension, _,
                { ConsultsStore: false } or { MayBeLost: true } or { State: LeaseState.Private }) => Reaction.Lose,
            (OtherLease or NoLease or GoneAtExtension, true, { IsShared: false }) => Reaction.EndAndRetry,
            (GoneAtExtension, true, { Kind: LeaseKind.SharedWithJournal }) => Reaction.Forget,
            (OtherLease or NoLease or GoneAtExtension, _, _) => Reaction.Lose,

            // Another lock service that restores its share raises the counter too, so only the restore can tell.
            (Missing or GoneAtVerification, _, { IsShared: true, MayBeLost: true }) => Reaction.Rewrite,

            // A verification fails. A recovered lease that the store has lost stays held and is verified again, because
            // the process that granted it may restore it and release it long before it would have expired.
            (NotVerified, true, { IsUnclaimed: true, IsOnSilo: true, IsShared: true }) => Reaction.Load,
            (NotVerified, true, { IsUnclaimed: true }) => Reaction.End,
            (NotVerified, _, { State: LeaseState.Inherited }) => Reaction.Rewrite,
            (NotVerified, _, { IsOwned: true, Kind: LeaseKind.SharedWithJournal }) => Reaction.Rewrite,
            (NotVerified, true, { IsOwned: true, IsShared: false, MayBeLost: false }) => Reaction.Rewrite,
            (GoneAtVerification, _, _) => Reaction.Forget,

            // A load finds something else than the lease in memory.
            (Successor, _, _) => Reaction.Adopt,
            (OtherHolds, _, _) => Reaction.ReloadHolds,
            (EarlierClaim, _, _) => Reaction.RepeatClaim,
            (OutdatedLease, _, _) => Reaction.RemoveOutdated,
            (ObstacleGone, _, _) => Reaction.Rewrite,

            // A load finds nothing. Only a refused extension ends a lease that this machine has written.
            (Missing, true, { IsUnclaimed: true }) => Reaction.End,
            (Missing, _, { State: not LeaseState.Recovered }) => Reaction.Rewrite,

            _ => Reaction.Keep,
        };
}
