using LockActors.Wire;

namespace LockActors;

/// <summary>The limits that a lock service enforces on requests. They apply to the whole service, and are checked
/// before a request changes anything.</summary>
public sealed partial record LockLimits
{
    /// <summary>The default limits.</summary>
    public static readonly LockLimits Default = new();

    internal const int MostPermits = 10_000;
    internal const int MostAtOnce = 100;

    /// <summary>The bounds within which MinTtl and MaxTtl can be configured.</summary>
    internal static readonly TimeSpan LowestTtl = TimeSpan.FromMilliseconds(10);
    internal static readonly TimeSpan HighestTtl = TimeSpan.FromHours(24);

    /// <summary>The shortest TTL that a request may ask for. Default: 100 ms; range: 10 ms to
    /// <see cref="MaxTtl"/>.</summary>
    public TimeSpan MinTtl { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest TTL that a request may ask for. Default: 10 minutes; range: <see cref="MinTtl"/> to 24
    /// hours.</summary>
    /// <remarks>A restarted Redlock master cannot vote for this long, so do not make it longer than needed. A holder
    /// that works for longer renews its lease. After this is lowered, earlier holders are renewed for this long.
    /// </remarks>
    public TimeSpan MaxTtl { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How many requests may wait for one lock. Default: 1,024; range: 0 to 100,000.</summary>
    public int MaxWaiters { get; init; } = 1024;

    /// <summary>How many times one re-entrancy scope may hold a lock at once. Default: 256; range: 1 to
    /// 10,000.</summary>
    public int MaxHolds { get; init; } = 256;

    /// <summary>The maximum number of fencing tokens that one grant may reserve. Default: 64; range: 1 to
    /// 1,024.</summary>
    public int MaxTokenBlock { get; init; } = 64;

    /// <summary>How long a waiter has to confirm a grant that was pushed to it, before the grant expires. An Orleans
    /// caller whose calls are slow gets one round trip more, up to <see cref="LivenessWindow"/>. Default: 2 s; range:
    /// 50 ms to 1 minute.</summary>
    public TimeSpan ConfirmWindow { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a disconnected waiter keeps its queue position without repeating its request. Default: 6 s;
    /// range: 50 ms to 10 minutes.</summary>
    public TimeSpan LivenessWindow { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>The delay before the next grant after a lease expired without being released, so that the stale
    /// holder's in-flight writes can finish. Default: none; range: 0 to 5 minutes. Source: the lock-delay of Chubby
    /// (Burrows, OSDI 2006) and Consul.</summary>
    public TimeSpan LockDelay { get; init; }

    /// <summary>Whether a saved permit or upgradeable read lock counts as lost if the store has no record of its lock's
    /// holders, as with an application's own lease store, or a lease that was written without a journal. Default:
    /// false, it is resumed if it fits beside the holders that have called so far.</summary>
    public bool ResumeOnlyKnownHolders { get; init; }

    /// <summary>Validates a request. Returns the violated limit, or null if the request is valid.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="request">The request.</param>
    public LimitViolation? Check(LockKey key, LockRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (key.Value.Length == 0)
        {
            return new("key", $"key must not be empty; it takes 1 to {LockKey.MaxLength} characters.");
        }

        if (request.Id.IsNone)
        {
            return new("requestId", "requestId must be a UUID other than all zero.");
        }

        if (CheckMode(request) is { } violation)
        {
            return violation;
        }

        if (request.TokenBlock < 1 || request.TokenBlock > MaxTokenBlock)
        {
            return new("tokenBlock", $"tokenBlock is {request.TokenBlock}; it must be 1 to {MaxTokenBlock}.");
        }

        if (request.Hold < TimeSpan.Zero)
        {
            return new("holdMs", $"holdMs is {Milliseconds(request.Hold.Value)}; it must not be negative.");
        }

        if (request.WaitedFor < TimeSpan.Zero)
        {
            return new("waitedMs", $"waitedMs is {Milliseconds(request.WaitedFor)}; it must not be negative.");
        }

        return request.Wait < TimeSpan.Zero
            ? new("waitMs", $"waitMs is {Milliseconds(request.Wait)}; it must be 0 or more.")
            : CheckTtl(request.Ttl);
    }

    private static LimitViolation? CheckMode(LockRequest request)
    {
        var mode = request.Mode;
        var limit = request.Limit;
        var permits = request.Permits;
        var hasPermits = mode == LockMode.Semaphore;
        if (!hasPermits && mode is not (LockMode.Exclusive or LockMode.Shared or LockMode.Upgradeable))
        {
            return new("mode", $"mode {(int)mode} is unknown; the modes are: {WireEnumNames.Modes}.");
        }

        if (!hasPermits && (limit != 0 || permits != 1))
        {
            return new(limit != 0 ? "limit" : "permits", "limit and permits are for mode semaphore.");
        }

        if (hasPermits && limit is < 1 or > MostPermits)
        {
            return new("limit", $"limit is {limit}; it must be 1 to {MostPermits}.");
        }

        if (!request.Raises.IsNone && mode != LockMode.Upgradeable)
        {
            return new("raises", "raises is for mode upgradeable.");
        }

        if (permits < 1 || permits > Math.Min(hasPermits ? limit : 1, MostAtOnce))
        {
            return new("permits", $"permits is {permits}; it must be 1 to limit ({limit}), and at most {MostAtOnce}.");
        }

        return null;
    }

    /// <summary>Validates a TTL. Returns the violated limit, or null if the TTL is valid.</summary>
    /// <param name="ttl">The time to live.</param>
    public LimitViolation? CheckTtl(TimeSpan ttl) =>
        ttl >= MinTtl && ttl <= MaxTtl ? null : TtlRejection.Of(ttl, new(MinTtl, MaxTtl));

    /// <summary>Rejects only a TTL that no service grants. A held lease may have been granted under other limits, which
    /// its lock's state machine knows.</summary>
    internal LimitViolation? CheckRenewal(TimeSpan ttl) => ttl >= LowestTtl && ttl <= HighestTtl ? null : CheckTtl(ttl);

    /// <summary>Validates that each limit is within its allowed range.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A limit is out of range; the message states the value and the
    /// range.</exception>
    public void Validate()
    {
        OptionRanges.Require(MinTtl, LowestTtl, MaxTtl, nameof(MinTtl));
        OptionRanges.Require(MaxTtl, MinTtl, HighestTtl, nameof(MaxTtl));
        OptionRanges.Require(MaxWaiters, 0, 100_000, nameof(MaxWaiters));
        OptionRanges.Require(MaxHolds, 1, 10_000, nameof(MaxHolds));
        OptionRanges.Require(MaxTokenBlock, 1, 1024, nameof(MaxTokenBlock));
        OptionRanges.Require(
            ConfirmWindow, TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(1), nameof(ConfirmWindow));
        OptionRanges.Require(
            LivenessWindow, TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(10), nameof(LivenessWindow));
        OptionRanges.Require(LockDelay, TimeSpan.Zero, TimeSpan.FromMinutes(5), nameof(LockDelay));
    }

    /// <summary>The longest TTL that a client in the same process uses by default; null for <see cref="MaxTtl"/>.
    /// </summary>
    internal TimeSpan? LongestDefaultTtl { get; init; }

    /// <summary>Returns a copy with another <see cref="MaxTtl"/>, clamped to its range.</summary>
    internal LockLimits WithMaxTtl(TimeSpan maxTtl) =>
        this with { MaxTtl = TimeSpan.FromTicks(Math.Clamp(maxTtl.Ticks, MinTtl.Ticks, HighestTtl.Ticks)) };

    /// <summary>Replaces <see cref="Default"/> with a copy, for a property of an options class. The configuration
    /// binder writes into the object that it finds there, although its properties are init-only.</summary>
    internal static LockLimits Unshared(LockLimits limits) => ReferenceEquals(limits, Default) ? new() : limits;

    private static long Milliseconds(TimeSpan span) => (long)span.TotalMilliseconds;
}
