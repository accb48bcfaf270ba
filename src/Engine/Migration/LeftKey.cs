using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Engine;

/// <summary>The migration state of a lock key: what its activation knows and the lease store does not. Times are
/// durations, because the next process has a different clock.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeftKey
{
    /// <summary>The highest fencing token that the key has had.</summary>
    public FencingToken Fence { get; init; }

    /// <summary>The held lease, which the next activation rewrites if the store has lost it. Default: none.</summary>
    public RestoredLease? Lease { get; init; }

    /// <summary>Whether <see cref="Lease"/> was only loaded. It may then be that of another lock service, which
    /// restores and releases it. Default: false.</summary>
    public bool IsRecovered { get; init; }

    /// <summary>Whether the holders of <see cref="Lease"/> were read from the store, which may have lost some in a
    /// failover. Default: false.</summary>
    public bool MayLackHolders { get; init; }

    /// <summary>The requests that hold the exclusive lease. Default: empty, which means that they are not all
    /// known.</summary>
    public IReadOnlyList<RequestId> Holds { get; init => field = value ?? []; } = [];

    /// <summary>The requests in <see cref="Holds"/> that are done and let the lease expire. Default: null, for
    /// none.</summary>
    public IReadOnlyList<RequestId>? DoneHolds { get; init; }

    /// <summary>The holders of a shared lease. Default: empty, for an exclusive lease.</summary>
    public IReadOnlyList<LeftReader> Readers { get; init => field = value ?? []; } = [];

    /// <summary>How much longer there may be unknown readers that an earlier process admitted. Default: zero.</summary>
    public TimeSpan OtherReadersFor { get; init; }

    /// <summary>Whether those unknown readers include no upgradeable one. Default: false.</summary>
    public bool LacksOnlyReaders { get; init; }

    /// <summary>The limit of a semaphore. Default: 0, it is unknown.</summary>
    public int Limit { get; init; }

    /// <summary>The permits of a semaphore that are in use, including those of unknown holders. Default: 0, only
    /// <see cref="Readers"/> shows them.</summary>
    public int Permits { get; init; }

    /// <summary>The client that caches the lease and receives its recall. It is serialized as the call that acquired
    /// the lease. Default: null, the lease is not cached.</summary>
    [JsonIgnore]
    public object? Keeper { get; init; }

    /// <summary>How long the lease has been held.</summary>
    public TimeSpan HeldFor { get; init; }

    /// <summary>The time that the holder has left to confirm its grant. Default: null, it is confirmed.</summary>
    public TimeSpan? ConfirmWithin { get; init; }

    /// <summary>How much longer grants are paused. Default: zero.</summary>
    public TimeSpan NoGrantFor { get; init; }

    /// <summary>The outcomes of recent requests, oldest first. Default: empty.</summary>
    public IReadOnlyList<EndedRequest> Ended { get; init => field = value ?? []; } = [];

    /// <summary>The id of the last lease that ended. Default: none.</summary>
    public LeaseId LastEnded { get; init; }

    /// <summary>The waiting requests in queue order, each with the time that it has waited. They are serialized as the
    /// calls that made them. Default: empty.</summary>
    [JsonIgnore]
    public IReadOnlyList<LockRequest> Waiting { get; init; } = [];

    /// <summary>The trace of the exclusive holder's acquire. Default: null, it was not recorded.</summary>
    public string? TraceId { get; init; }

    /// <summary>The silo on which the exclusive holder runs. Default: null, it is unknown.</summary>
    public string? HolderSilo { get; init; }
}
