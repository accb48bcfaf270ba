using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>A lease row as this silo last read or wrote it.</summary>
/// <param name="Row">The content of the row.</param>
/// <param name="ETag">Its version, or null if the row does not exist.</param>
/// <param name="SeenAt">When this silo first saw that version. The lease counts as held until its whole TTL has passed
/// since then, because a renewal would have changed the version.</param>
internal sealed record CachedRow(LeaseRow Row, string? ETag, TimeSpan SeenAt)
{
    /// <summary>Whether the lock has a row under a second name, because the provider maps its usual name to another
    /// lock's row.</summary>
    public bool IsSecondRow { get; init; }

    /// <summary>Until when holders may rely on the lease. If this silo wrote the row, that counts from before the
    /// write, so that a series of writes does not add their durations.</summary>
    public TimeSpan PromisedUntil { get; init; } = SeenAt + TimeSpan.FromMilliseconds(Row.TtlMs);

    public LeaseId Lease => LeaseId.FromBits(Row.Lease);

    public FencingToken Fence => new(Row.Fence);

    public StoredJournal? Journal => StoredJournal.Of(Row.Journal, Lease);

    public bool IsOf(LockKey key) => Row.Key is null || Row.Key == key.Value;

    /// <summary>The part of the lease's TTL that has not passed since <see cref="SeenAt"/>.</summary>
    public TimeSpan TtlLeft(TimeSpan now) => SeenAt + TimeSpan.FromMilliseconds(Row.TtlMs) - now;

    /// <summary>How much longer the lease must count as held, including clock drift. Zero or less if it has
    /// expired.</summary>
    public TimeSpan HeldFor(TimeSpan now) => Lease.IsNone
        ? TimeSpan.Zero
        : Drift.GrantorDeadline(SeenAt, TimeSpan.FromMilliseconds(Row.TtlMs)) - now;

    /// <summary>Converts the row to a lease. Null if there is none, or if it belongs to another lock that shares the
    /// row.</summary>
    public RestoredLease? ToLease(LockKey key, TimeSpan now) =>
        HeldFor(now) is var left && (left <= TimeSpan.Zero || !IsOf(key))
        ? null
        : new RestoredLease
        {
            Lease = Lease,
            Token = new FencingToken(Row.Token),
            TokenBlock = Row.TokenBlock,
            Holder = HolderName.TryParse(Row.Holder, out var holder, out _) ? holder : default,
            ReentrancyScope = ReentrancyScope.FromBits(Row.Scope),
            Request = new RequestId(Row.Request),
            IsReentered = Row.IsReentered,
            Journal = Journal,
            Left = left,
        };
}
