using static LockActors.Engine.Assertion;
using static LockActors.Engine.LeaseKind;

namespace LockActors.Engine;

/// <summary>Says which answers a machine may give from memory. Its memory is a cache of the store, so any other answer
/// asks the store first. docs/internals/STANDBYS.md shows the same table.</summary>
internal static class MemoryTable
{
    public static bool Allows(Assertion assertion, Situation situation) => (assertion, situation) switch
    {
        (HolderIsUnchanged or RevokeHasEndedLease, { ConsultsStore: false } or { State: LeaseState.Private }) => true,

        (LockIsTaken, { IsUnclaimed: false } and ({ ConsultsStore: false } or { IsOwned: false })) => true,
        (LockIsTaken, { IsOwned: true, Kind: Cached or Shared }) => true,

        (HolderHasLostItsLock, { IsUnclaimed: false } or { Kind: Shared }) => true,
        (HolderHasLostItsLock, { State: LeaseState.Inherited, Kind: SharedWithJournal }) => true,

        (ScopeHasNoOtherHold, { Kind: not ScopeWithJournal }) => true,

        (UnknownLeaseIsNotHeld or LateRequestHoldsNothing, { ConsultsStore: false }) => true,
        (UnknownRequestHoldsNothing, { ConsultsStore: false }) => true,
        (UnknownRequestHoldsNothing, { Mode: not StoreMode.SiloWithJournals, State: not LeaseState.Unloaded }) => true,
        (UnknownScopeHoldsNothing, { Mode: not StoreMode.SiloWithJournals }) => true,

        (RefusedRequestHoldsNothing, { IsOnSilo: false }) => true,
        (ExpiredReaderIsNoWriter, { Mode: StoreMode.InMemory }) => true,

        _ => false,
    };
}
