using System.Text.Json.Serialization;

namespace LockActors.Engine;

/// <summary>A lease that was found in the lease store when the actor started.</summary>
public sealed partial record RestoredLease
{
    /// <summary>The lease.</summary>
    public required LeaseId Lease { get; init; }

    /// <summary>Its first fencing token.</summary>
    public required FencingToken Token { get; init; }

    /// <summary>The number of its fencing tokens. Default: 1.</summary>
    public int TokenBlock { get; init; } = 1;

    /// <summary>Its holder's name, for people; the default value for none.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The scope within which it is re-entrant; the default value for none.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>The request that it answered.</summary>
    public RequestId Request { get; init; }

    /// <summary>Whether its scope has held it more than once. Default: false.</summary>
    public bool IsReentered { get; init; }

    /// <summary>How many permits of a semaphore it stands for; 0 where the store does not count them.</summary>
    internal int Permits { get; init; }

    /// <summary>Whether the store may have forgotten the end of a shared lease, and higher tokens after it.</summary>
    internal bool MayHaveEnded { get; init; }

    /// <summary>How it shares the lock.</summary>
    internal LockMode Mode =>
        Lease.IsOfSemaphore ? LockMode.Semaphore : Lease.IsOfGroup ? LockMode.Shared : LockMode.Exclusive;

    /// <summary>The time it has left, from when the store was asked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required TimeSpan Left { get; init; }
}
