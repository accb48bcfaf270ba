namespace LockActors.Engine;

/// <summary>The input that <see cref="MemoryTable"/> and <see cref="ReplyTable"/> share.</summary>
/// <param name="MayBeLost">See <see cref="LeaseKnowledge.MayBeLost"/>.</param>
internal readonly record struct Situation(StoreMode Mode, LeaseState State, LeaseKind Kind, bool MayBeLost)
{
    /// <summary>Whether the machine reads the store whenever it needs to.</summary>
    public bool ConsultsStore => Mode is not (StoreMode.InMemory or StoreMode.LoadedByCaller);

    /// <summary>Whether another activation wrote the lease last.</summary>
    public bool IsUnclaimed => State is LeaseState.Recovered or LeaseState.Inherited;

    /// <summary>Whether this machine wrote the lease last, for holders that may call other instances too.</summary>
    public bool IsOwned => State is LeaseState.Granted or LeaseState.Claimed;

    /// <summary>Whether another activation of the same cluster may serve the key too.</summary>
    public bool IsOnSilo => Mode is StoreMode.Silo or StoreMode.SiloWithJournals;

    public bool IsShared => Kind is LeaseKind.Shared or LeaseKind.SharedWithJournal;
}
