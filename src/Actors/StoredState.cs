using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>What a lease store knows of a key.</summary>
/// <param name="IsKnown">Whether the store answered; otherwise nothing else counts.</param>
/// <param name="Lease">The lease of this service that is there, if any.</param>
/// <param name="Fence">The highest fencing token that the store has seen.</param>
/// <param name="Cause">Why the store did not answer, for people; null when that is not known.</param>
public readonly record struct StoredState(
    bool IsKnown, RestoredLease? Lease = null, FencingToken Fence = default, string? Cause = null)
{
    /// <summary>The leases by which several lock services read together. Default: there are none.</summary>
    public IReadOnlyList<LeaseId> Readers { get => field ?? []; init; }

    /// <summary>The time and the permits that each of <see cref="Readers"/> has. Default: not told.</summary>
    internal (LeaseId Lease, TimeSpan Left, int Permits)[]? Shares { get; init; }

    /// <summary>All leases that are there. Of several, the store knows the holder of the first.</summary>
    internal RestoredLease[] Leases => Lease is not { } first ? [] : Readers.Count == 0 ? [first] :
    [
        .. (Shares ?? Readers.Select(lease => (Lease: lease, first.Left, Permits: 0))).Select(share => first with
        {
            Lease = share.Lease,
            Left = share.Left,
            Permits = share.Permits,
            Holder = share.Lease == first.Lease ? first.Holder : default,
        }),
    ];

    /// <summary>The store did not answer.</summary>
    public static StoredState Unknown => default;

    /// <summary>The store did not answer.</summary>
    /// <param name="cause">Why, for people.</param>
    public static StoredState Unanswered(string? cause) => new(IsKnown: false, Cause: cause);
}
