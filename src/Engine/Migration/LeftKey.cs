using System.Text.Json.Serialization;

namespace LockActors.Engine;

/// <summary>What a machine knows of its key and the lease store does not, for the next machine, in another process.
/// Moments are given as durations, for clocks are not shared.</summary>
public sealed record LeftKey
{
    /// <summary>The highest fencing token so far.</summary>
    public FencingToken Fence { get; init; }

    /// <summary>The lease that is held: a store that forgot it is told of it again. Default: none.</summary>
    public RestoredLease? Lease { get; init; }

    /// <summary>The requests that hold that lease. Default: none, they are not all known.</summary>
    public IReadOnlyList<RequestId> Holds { get; init => field = value ?? []; } = [];

    /// <summary>The requests among <see cref="Holds"/> that are done, and let the lease expire. Default: null, none
    /// is.</summary>
    public IReadOnlyList<RequestId>? DoneHolds { get; init; }

    /// <summary>The holders that share the lock by that lease. Default: none, it is exclusive.</summary>
    public IReadOnlyList<LeftReader> Readers { get; init => field = value ?? []; } = [];

    /// <summary>How much longer there may be other readers, whom an earlier process granted the lock. Default: not at
    /// all.</summary>
    public TimeSpan OtherReadersFor { get; init; }

    /// <summary>Who keeps that lease when its holder is done, and hears when it is recalled. Travels as the call that
    /// asked for the lease. Default: null, it goes back at once.</summary>
    [JsonIgnore]
    public object? Keeper { get; init; }

    /// <summary>How long that lease has been held.</summary>
    public TimeSpan HeldFor { get; init; }

    /// <summary>What is left of the time in which its holder must confirm it. Default: null, it did.</summary>
    public TimeSpan? ConfirmWithin { get; init; }

    /// <summary>How much longer nothing is granted. Default: not at all.</summary>
    public TimeSpan NoGrantFor { get; init; }

    /// <summary>How the last requests ended, the oldest first. Default: none.</summary>
    public IReadOnlyList<EndedRequest> Ended { get; init => field = value ?? []; } = [];

    /// <summary>The last lease that ended. Default: none.</summary>
    public LeaseId LastEnded { get; init; }

    /// <summary>The requests that wait, the next one first, with the time that each has waited. They travel as the
    /// calls that made them. Default: none.</summary>
    [JsonIgnore]
    public IReadOnlyList<LockRequest> Waiting { get; init; } = [];
}
