namespace LockActors.Engine;

/// <summary>One holder of a lock that several hold together, when its key goes to another process.</summary>
public sealed record LeftReader
{
    /// <summary>Its lease.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>Its fencing token.</summary>
    public FencingToken Token { get; init; }

    /// <summary>The request that it was granted. Default: none, an earlier process granted it.</summary>
    public RequestId Request { get; init; }

    /// <summary>Its name. Default: none.</summary>
    public HolderName Holder { get; init; }

    /// <summary>Its re-entrancy scope. Default: none.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>How long it has held the lock.</summary>
    public TimeSpan HeldFor { get; init; }

    /// <summary>How much longer its lease lasts.</summary>
    public TimeSpan Left { get; init; }

    /// <summary>What is left of the time in which it must confirm its grant. Default: null, it did.</summary>
    public TimeSpan? ConfirmWithin { get; init; }

    /// <summary>Whether it is done, and lets its lease expire. Default: false.</summary>
    public bool IsDone { get; init; }
}
