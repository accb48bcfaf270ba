namespace LockActors.Engine;

/// <summary>What a reply of the store shows about the lease in memory, with the data that a reaction needs.</summary>
/// <param name="Fence">The store's fencing counter.</param>
/// <param name="ShowsEnd">Whether that counter shows that another instance has ended the lease. Otherwise the store may
/// have lost the lease, and its holders may still rely on it.</param>
internal readonly record struct Evidence(EvidenceKind Kind, FencingToken Fence = default, bool ShowsEnd = false)
{
    /// <summary>The stored lease that the evidence is about, if a load has found one.</summary>
    public RestoredLease? Found { get; init; }

    /// <summary>The remaining time of the lease that has caused a refusal.</summary>
    public TimeSpan HeldFor { get; init; }
}
