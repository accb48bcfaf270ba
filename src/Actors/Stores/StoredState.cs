using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>The result of reading a key from a lease store.</summary>
/// <param name="IsKnown">Whether the store answered. If not, only <paramref name="Cause"/> is meaningful.</param>
/// <param name="Lease">The stored lease, or null if there is none. Keys of third-party clients are not
/// included.</param>
/// <param name="Fence">The store's fencing counter for the key.</param>
/// <param name="Cause">A description of the failure if the store did not answer, or null.</param>
public readonly record struct StoredState(
    bool IsKnown, RestoredLease? Lease = null, FencingToken Fence = default, string? Cause = null)
{
    /// <summary>The leases of all lock services that share the lock as readers. Default: none.</summary>
    public IReadOnlyList<LeaseId> Readers { get => field ?? []; init; }

    /// <summary>The remaining time and the permits of each of <see cref="Readers"/>, or null if the store does not
    /// report them.</summary>
    internal (LeaseId Lease, TimeSpan Left, int Permits)[]? Shares { get; init; }

    /// <summary>The holder journals of the leases that have one, or null.</summary>
    internal StoredJournal[]? Journals { get; init; }

    /// <summary>All stored leases. If there are several, the store knows only the first one's holder.</summary>
    internal RestoredLease[] Leases => this switch
    {
        { Lease: null } => [],
        { Lease: var only, Readers.Count: 0 } => [Journals is [var own] ? only with { Journal = own } : only],
        { Lease: var first, Journals: var journals } =>
        [
            .. (Shares ?? Readers.Select(lease => (Lease: lease, first.Left, Permits: 0))).Select(share => first with
            {
                Lease = share.Lease,
                Left = share.Left,
                Permits = share.Permits,
                Holder = share.Lease == first.Lease ? first.Holder : default,
                Journal = journals?.FirstOrDefault(journal => journal.Commit.Lease == share.Lease),
            }),
        ],
    };

    /// <summary>The result of a read that the store did not answer.</summary>
    public static StoredState Unknown => default;

    /// <summary>Creates the result of a read that the store did not answer.</summary>
    /// <param name="cause">A description of the failure.</param>
    public static StoredState Unanswered(string? cause) => new(IsKnown: false, Cause: cause);
}
