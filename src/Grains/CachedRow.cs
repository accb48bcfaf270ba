using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>A lease row as this silo last knew it.</summary>
/// <param name="Row">What it says.</param>
/// <param name="ETag">Its version; null when there is no row.</param>
/// <param name="SeenAt">Since when this silo knows that version. The lease is over when its whole time to live has
/// passed since: until then its holder may have it, and a renewal changes the version.</param>
internal sealed record CachedRow(LeaseRow Row, string? ETag, TimeSpan SeenAt)
{
    /// <summary>Whether it is the lock's second row, since the storage keeps another lock in the first.</summary>
    public bool IsApart { get; init; }

    public LeaseId Lease => LeaseId.FromBits(Row.Lease);

    public FencingToken Fence => new(Row.Fence);

    public bool IsOf(LockKey key) => Row.Key is null || Row.Key == key.Value;

    /// <summary>How much of its time to live has not passed here.</summary>
    public TimeSpan TtlLeft(TimeSpan now) => SeenAt + TimeSpan.FromMilliseconds(Row.TtlMs) - now;

    /// <summary>How long the lease must still count as held, with drift. Not above zero: it is over.</summary>
    public TimeSpan HeldFor(TimeSpan now) => Lease.IsNone
        ? TimeSpan.Zero
        : Drift.GrantorDeadline(SeenAt, TimeSpan.FromMilliseconds(Row.TtlMs)) - now;

    /// <summary>The lease of a lock; null when there is none, or when it is that of another lock in the same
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
            Left = left,
        };
}
