namespace LockActors.Engine;

/// <summary>Describes the extension of a lease that is in flight.</summary>
/// <param name="Token">The lease's fencing token.</param>
/// <param name="LastWrittenAt">When the machine wrote or loaded the lease before.</param>
internal readonly record struct LeaseExtension(FencingToken Token, TimeSpan LastWrittenAt)
{
    /// <summary>Whether the store has reported possible data loss since the previous extension.</summary>
    public bool IsRestore { get; init; }

    /// <summary>Whether another activation wrote the lease last.</summary>
    public bool IsClaim { get; init; }

    /// <summary>Whether a holder's renewal waits for it.</summary>
    public bool ServesRenewal { get; init; }
}
