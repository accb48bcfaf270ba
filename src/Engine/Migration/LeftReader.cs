using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>The migration state of one holder of a shared lock or a semaphore.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeftReader
{
    /// <summary>The holder's lease id.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>The holder's fencing token.</summary>
    public FencingToken Token { get; init; }

    /// <summary>The request that was granted. Default: none, for a holder that an earlier process admitted.</summary>
    public RequestId Request { get; init; }

    /// <summary>The holder's name. Default: none.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The holder's re-entrancy scope. Default: none.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>How long the holder has held the lock.</summary>
    public TimeSpan HeldFor { get; init; }

    /// <summary>The remaining time of the holder's lease.</summary>
    public TimeSpan Left { get; init; }

    /// <summary>The time that the holder has left to confirm its grant. Default: null, it is confirmed.</summary>
    public TimeSpan? ConfirmWithin { get; init; }

    /// <summary>Whether the holder is done and lets its lease expire. Default: false.</summary>
    public bool IsDone { get; init; }

    /// <summary>Whether the holder allows other holders to have other limits. Default: false.</summary>
    public bool MixesLimits { get; init; }

    /// <summary>The trace of the holder's acquire. Default: null, it was not recorded.</summary>
    public string? TraceId { get; init; }

    /// <summary>The silo on which the holder runs. Default: null, it is unknown.</summary>
    public string? HolderSilo { get; init; }

    /// <summary>See <see cref="GrantState.HasShortRecord"/>. Such a holder is unconfirmed even if another activation
    /// has granted it. This does not migrate with the key.</summary>
    internal bool HasShortRecord { get; init; }
}
