using LockActors.Client;
using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>An acquire, an upgrade or a resume, from its call until its caller is done with the lock. All times are
/// true times.</summary>
internal sealed class Claim(Caller caller, AcquireOptions options, TimeSpan askedAt)
{
    public Caller Caller => caller;

    public AcquireOptions Options => options;

    public LockMode Mode => options.Mode;

    public TimeSpan AskedAt => askedAt;

    /// <summary>The claim that it upgrades, if any.</summary>
    public Claim? Reader { get; init; }

    /// <summary>The claim that it resumes, if any.</summary>
    public Claim? Saved { get; init; }

    /// <summary>The acquire that has begun its hold.</summary>
    public Claim Origin => (Reader ?? Saved)?.Origin ?? this;

    public ClaimState State { get; set; }

    public TimeSpan AnsweredAt { get; set; } = TimeMath.Never;

    /// <summary>When its last call completed, or its process ended.</summary>
    public TimeSpan DoneAt { get; set; } = TimeMath.Never;

    /// <summary>Null unless it was granted.</summary>
    public HeldLock? Held { get; set; }

    public long Token { get; set; }

    /// <summary>The latest end of validity that its holder was seen to have.</summary>
    public TimeSpan ValidUntil { get; set; }

    /// <summary>The longest validity that its holder was seen to have. A lease that was claimed exceeds its TTL.
    /// </summary>
    public TimeSpan LongestValidity { get; set; }

    /// <summary>When its holder was told that the lock is lost.</summary>
    public TimeSpan LostAt { get; set; } = TimeMath.Never;

    /// <summary>From then on, a loss shows only when the detach has failed.</summary>
    public TimeSpan DetachAskedAt { get; set; } = TimeMath.Never;

    /// <summary>When its holder began to release it.</summary>
    public TimeSpan ReleasedAt { get; set; } = TimeMath.Never;

    /// <summary>What the store had when it was refused, or had waited in vain.</summary>
    public RestoredLease? StoredAtAnswer { get; set; }

    public bool WasGranted => Held is not null;

    /// <summary>Until when its holder relied on it.</summary>
    public TimeSpan HeldUntil => new[] { ReleasedAt, DoneAt, LostAt, ValidUntil }.Min();

    public bool IsReader => Mode is LockMode.Shared or LockMode.Upgradeable;

    /// <summary>Whether its lease may have other holders too.</summary>
    public bool SharesLease => Mode != LockMode.Exclusive || !options.ReentrancyScope.IsNone;

    public TimeSpan Ttl => TimeMath.Later(options.Ttl, options.MinHold);

    /// <summary>Whether two claims count as one holder.</summary>
    public bool HasHolderOf(Claim other) => Origin == other.Origin
        || (!options.ReentrancyScope.IsNone && options.ReentrancyScope == other.Options.ReentrancyScope);

    /// <summary>Whether the modes of two claims exclude each other, whatever the number of permits.</summary>
    public bool ConflictsWith(Claim other) => !HasHolderOf(other) && (Mode, other.Mode) is not (
        (LockMode.Shared, LockMode.Shared or LockMode.Upgradeable)
        or (LockMode.Upgradeable, LockMode.Shared)
        or (LockMode.Semaphore, LockMode.Semaphore));

    /// <summary>Whether it can be granted the lock beside all of some other claims.</summary>
    public bool FitsBeside(IEnumerable<Claim> claims) => FitsBeside(claims, options.Limit);

    /// <summary>Whether it can hold the lock together with some holders. Any of them may have been granted last, so
    /// the highest of their limits counts.</summary>
    public bool MayHoldWith(List<Claim> holders) =>
        FitsBeside(holders, holders.Append(this).Max(static each => each.Options.Limit));

    public override string ToString() =>
        $"{caller} ({(Reader is not null ? "upgrade" : Saved is not null ? $"resumed {Mode}" : Mode)}"
        + $"{(options.ReentrancyScope.IsNone ? "" : " in a scope")}, asked at {askedAt.TotalSeconds:0.000}"
        + $"{(WasGranted ? $", token {Token}" : $", wait {options.Wait.TotalSeconds:0.0} s")})";

    private bool FitsBeside(IEnumerable<Claim> claims, int limit)
    {
        var others = claims.Where(other => !HasHolderOf(other))
            .DistinctBy(static other => (other.Origin, other.Mode)).ToList();
        var permits = options.Permits + others.Sum(static each => each.Options.Permits);
        return !others.Exists(ConflictsWith) && (Mode != LockMode.Semaphore || permits <= limit);
    }
}
