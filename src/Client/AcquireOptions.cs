using System.ComponentModel;
using System.ComponentModel.DataAnnotations.Schema;
using System.Text.Json.Serialization;

namespace LockActors.Client;

/// <summary>Options for acquiring a lock. An option that a call does not set is taken from the client
/// (<see cref="LockClientOptions.Acquire"/>); if that does not set it either, the default documented here
/// applies.</summary>
[JsonConverter(typeof(AcquireOptionsJsonConverterFactory))]
public sealed partial record AcquireOptions
{
    private static readonly TimeSpan DefaultWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DefaultPatience = TimeSpan.FromSeconds(10);
    private static readonly AcquireOptions NothingSet = new();

    /// <summary>How long to wait for the lock. Default: 30 s; for <see cref="ILockClient.TryAcquireAsync"/> zero,
    /// regardless of the client's options. Range: 0 (do not wait) or more, or <see cref="Timeout.InfiniteTimeSpan"/> to
    /// wait until the lock is acquired or the call is cancelled.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<TimeSpan>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan Wait
    {
        get => GivenWait ?? DefaultOf(DefaultWait);
        init => GivenWait = Given(value, DefaultWait);
    }

    /// <summary>How long the lease lasts without a renewal. Default: 30 s, or the nearest TTL that the service and the
    /// API key allow. One that you set must be within their limits. A lock whose holder dies stays blocked for this
    /// long.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<TimeSpan>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan Ttl
    {
        get => GivenTtl ?? DefaultOf(LockRequest.DefaultTtl);
        init => GivenTtl = Given(value, LockRequest.DefaultTtl);
    }

    /// <summary>The lock mode: exclusive, or shared with other holders. Default: <see cref="LockMode.Exclusive"/>, or
    /// <see cref="LockMode.Semaphore"/> if <see cref="Limit"/> is set.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<LockMode>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public LockMode Mode
    {
        get => GivenMode ?? DefaultOf(DefaultMode);
        init => GivenMode = Given(value, DefaultMode);
    }

    /// <summary>Makes the lock a semaphore with this many permits. All concurrent users must specify the same number,
    /// unless they set <see cref="AllowMixedLimits"/>. Default: 0, the same as not setting it; range: 0 to 10,000.
    /// </summary>
    public int Limit { get; init; }

    /// <summary>Whether the caller may share a semaphore with users of another <see cref="Limit"/>, as it must while a
    /// deployment changes the limit. It gets its permits when the permits in use, with its own, fit its own limit.
    /// Default: null, the client's setting or false. The other modes ignore it.</summary>
    [NotMapped]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? AllowMixedLimits { get; init; }

    /// <summary>The number of semaphore permits to acquire. Default: 1; range: 1 to <see cref="Limit"/>, at most
    /// 100.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<int>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public int Permits
    {
        get => GivenPermits ?? DefaultOf(1);
        init => GivenPermits = Given(value, 1);
    }

    /// <summary>The caller's display name. Default: none, the name of the client
    /// (<see cref="LockClientOptions.Holder"/>) or of the calling grain is used.</summary>
    public HolderName Holder { get; init; }

    /// <summary>Makes the lock re-entrant for calls that pass the same scope. While one of them holds the lock, another
    /// is granted the same lease and fencing token; the lock is free when all have released it. Create one with
    /// <see cref="LockActors.ReentrancyScope.New"/> for each logical flow of work. Default: none, all calls exclude
    /// each other.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>Whether the client renews the lease automatically. Default: <see cref="Renewal.Auto"/>.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<Renewal>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public Renewal Renewal
    {
        get => GivenRenewal ?? DefaultOf(Renewal.Auto);
        init => GivenRenewal = Given(value, Renewal.Auto);
    }

    /// <summary>The maximum time for which the client renews the lease; after that, the lease expires. Default: null,
    /// the client's setting or no limit. Range: more than zero, or <see cref="Timeout.InfiniteTimeSpan"/> to override
    /// the client's limit.</summary>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>The minimum time for which the lock stays held after its grant, even if it is released earlier. This
    /// keeps a short job from running again on a machine whose clock is behind. The release does not wait for this
    /// time; it only notifies the service that the holder is done. If the process or client ends first, the lease
    /// expires, which is not reported as a loss. The same <see cref="ReentrancyScope"/> may acquire the lock again in
    /// the meantime. Default: zero; range: 0 to the service's <see cref="LockLimits.MaxTtl"/>.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<TimeSpan>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan MinHold
    {
        get => GivenMinHold ?? DefaultOf(TimeSpan.Zero);
        init => GivenMinHold = Given(value, TimeSpan.Zero);
    }

    /// <summary>Enables lease caching: how long the client retains the lease after its release, as long as no other
    /// client requests the lock. The next acquire in this client then needs no round trip, and still gets a new fencing
    /// token. Another client that requests the lock gets it as soon as it is free here, or within 5 s if this process
    /// crashes. It applies to automatically renewed exclusive locks over Orleans, and over a single Redis, where it is
    /// capped at 1 s; elsewhere it is ignored. Default: zero; range: 0 to 10 s.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<TimeSpan>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan KeepIdle
    {
        get => GivenKeepIdle ?? DefaultOf(TimeSpan.Zero);
        init => GivenKeepIdle = Given(value, TimeSpan.Zero);
    }

    /// <summary>Whether to throw <see cref="LockDeadlockException"/> if the lock's holder waits, directly or
    /// indirectly, for a lock that the caller holds. Default: true, after the cycle has lasted 10 s or a third of
    /// <see cref="Wait"/>, whichever is less, because a holder may have started a task that it does not await. Set it
    /// to true explicitly to detect a deadlock within 2 s. Set it to false in such a task if its starter holds its
    /// locks for longer, and for a lock that such a task releases; the lock is then not tracked as held by its caller
    /// either.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<bool>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public bool DetectDeadlocks
    {
        get => GivenDetectDeadlocks ?? DefaultOf(true);
        init => GivenDetectDeadlocks = Given(value, true);
    }

    /// <summary>Whether losing the lock cancels <see cref="ILockHandle.LostToken"/>. Default:
    /// <see cref="LossPolicy.Cancel"/>.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<LossPolicy>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public LossPolicy LossPolicy
    {
        get => GivenLossPolicy ?? DefaultOf(LossPolicy.Cancel);
        init => GivenLossPolicy = Given(value, LossPolicy.Cancel);
    }

    /// <summary>Whether a lock that a grain acquires over Orleans stays held when the grain's activation ends. Default:
    /// false; it is released then with a warning, and its <see cref="ILockHandle.LostToken"/> fires. To keep a lock
    /// for the grain's next activation, use <see cref="ILockHandle.SaveAsync"/> instead.</summary>
    [DefaultValue(null)]
    [JsonConverter(typeof(OptionJsonConverter<bool>)), JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public bool OutlivesActivation
    {
        get => GivenOutlivesActivation ?? DefaultOf(false);
        init => GivenOutlivesActivation = Given(value, false);
    }

    /// <summary>The grain activation that makes the call; null outside a grain.</summary>
    internal GrainLockOwner? Activation { get; init; }

    /// <summary>The context in which the client renews and releases the lock; null if the transport has none.</summary>
    internal ICallerContext? Context { get; init; }

    /// <summary>The initial TTL, which covers <see cref="MinHold"/> even if this process crashes.</summary>
    internal TimeSpan FirstTtl => MinHold > Ttl ? MinHold : Ttl;

    internal TimeSpan MaxHoldOrMaxValue =>
        MaxHold is { } limit && limit != Timeout.InfiniteTimeSpan ? limit : TimeSpan.MaxValue;

    internal TimeSpan WaitOrMaxValue => Wait == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : Wait;

    /// <summary>Whether a timed-out wait is followed by one try-acquire.</summary>
    internal bool EndsWithATry => WaitOrMaxValue < LockRequest.ShortWait;

    /// <summary>How long a wait cycle must last before this caller treats it as a deadlock.</summary>
    internal TimeSpan DeadlockPatience => GivenDetectDeadlocks is true
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Min(WaitOrMaxValue.Ticks / 3, DefaultPatience.Ticks));

    private LockMode DefaultMode => Limit == 0 ? LockMode.Exclusive : LockMode.Semaphore;

    internal TimeSpan? GivenWait { get; set; }

    internal TimeSpan? GivenTtl { get; set; }

    internal TimeSpan? GivenMinHold { get; set; }

    internal TimeSpan? GivenKeepIdle { get; set; }

    internal LockMode? GivenMode { get; set; }

    internal int? GivenPermits { get; set; }

    /// <summary>Whether these options specify the kind of lock, so that they must not inherit semaphore
    /// settings.</summary>
    private bool IsOfOwnKind => Limit != 0 || GivenMode is not (null or LockMode.Semaphore);

    internal bool? GivenDetectDeadlocks { get; set; }

    internal bool? GivenOutlivesActivation { get; set; }

    internal Renewal? GivenRenewal { get; set; }

    internal LossPolicy? GivenLossPolicy { get; set; }

    /// <summary>Returns the <see cref="Ttl"/>, <see cref="MaxHold"/> and <see cref="Renewal"/> of the handle that saved
    /// a lock. Pass them to <see cref="ILockClient.TryResumeAsync"/> to renew the lock as that handle did.</summary>
    /// <param name="saved">The saved lock.</param>
    public static AcquireOptions From(SavedLock saved)
    {
        ArgumentNullException.ThrowIfNull(saved);
        return new()
        {
            Ttl = saved.Ttl,
            MaxHold = saved.MaxHold,
            GivenRenewal = saved.RenewsManually switch
            {
                true => Renewal.Manual,
                false => Renewal.Auto,
                null => null,
            },
        };
    }

    /// <summary>Validates the options, independently of the service's limits. Returns null if they are valid.</summary>
    internal LimitViolation? FindViolation()
    {
        if (MaxHoldOrMaxValue <= TimeSpan.Zero)
        {
            return new(
                "maxHold",
                $"{nameof(MaxHold)} is {OptionRanges.Show(MaxHoldOrMaxValue)}; it must be more than zero, or "
                + "Timeout.InfiniteTimeSpan.");
        }

        if (OptionRanges.ProblemOf(MinHold, TimeSpan.Zero, LockLimits.HighestTtl, nameof(MinHold)) is { } problem)
        {
            return new("minHold", problem);
        }

        if (OptionRanges.ProblemOf(KeepIdle, TimeSpan.Zero, CachedLease.Longest, nameof(KeepIdle)) is { } tooLong)
        {
            return new("keepIdle", tooLong);
        }

        if (Wait < TimeSpan.Zero && Wait != Timeout.InfiniteTimeSpan)
        {
            return new(
                "waitMs",
                $"{nameof(Wait)} is {OptionRanges.Show(Wait)}; it must be 0 or more, or Timeout.InfiniteTimeSpan.");
        }

        return Limit == 0 && GivenPermits is null or 1 ? null : FindViolationOfSemaphore();
    }

    /// <summary>Rephrases a violation from the service's API in terms of these options.</summary>
    internal LimitViolation Explain(LockKey key, LimitViolation violation) => violation.Field switch
    {
        TtlRejection.Field when MinHold > Ttl => new(
            "minHold",
            $"{nameof(MinHold)} exceeds the maximum TTL. {TtlRejection.Rename(violation.Message, nameof(MinHold))}"),
        TtlRejection.Field =>
            new(violation.Field, TtlRejection.Rename(violation.Message, $"{nameof(AcquireOptions)}.{nameof(Ttl)}")),
        "limit" => FindViolationOfSemaphore()
            ?? new("limit", $"{nameof(Limit)} is rejected for '{key}': {violation.Message}"),
        _ => violation,
    };

    private LimitViolation? FindViolationOfSemaphore()
    {
        if (Mode != LockMode.Semaphore)
        {
            return this switch
            {
                { Limit: not 0 } => new("limit", $"{nameof(Limit)} is for a semaphore, but {nameof(Mode)} is {Mode}."),
                { Permits: not 1 } => new("permits", $"{nameof(Permits)} is for a semaphore; set {nameof(Limit)} too."),
                _ => null,
            };
        }

        if (OptionRanges.ProblemOf(Limit, 1, LockLimits.MostPermits, nameof(Limit)) is { } limitProblem)
        {
            return new("limit", limitProblem);
        }

        var maxPermits = Math.Min(Limit, LockLimits.MostAtOnce);
        return OptionRanges.ProblemOf(Permits, 1, maxPermits, nameof(Permits)) is { } permitsProblem
            ? new("permits", permitsProblem)
            : null;
    }

    /// <summary>Returns the effective options of a try-acquire, which waits only if the call itself sets a
    /// wait.</summary>
    internal static AcquireOptions ToTry(AcquireOptions? call, AcquireOptions client)
    {
        var withoutWait = client with { Wait = TimeSpan.Zero };
        return call?.Over(withoutWait) ?? withoutWait;
    }

    /// <summary>Merges these options with defaults, which apply where these options are unset.</summary>
    internal AcquireOptions Over(AcquireOptions others) => others == NothingSet ? this : new()
    {
        GivenWait = GivenWait ?? others.GivenWait,
        GivenTtl = GivenTtl ?? others.GivenTtl,
        GivenMode = GivenMode ?? (Limit == 0 ? others.GivenMode : null),
        Limit = IsOfOwnKind ? Limit : others.Limit,
        AllowMixedLimits = AllowMixedLimits ?? others.AllowMixedLimits,
        GivenPermits = GivenPermits ?? (IsOfOwnKind ? null : others.GivenPermits),
        Holder = Holder.IsNone ? others.Holder : Holder,
        ReentrancyScope = ReentrancyScope.IsNone ? others.ReentrancyScope : ReentrancyScope,
        GivenRenewal = GivenRenewal ?? others.GivenRenewal,
        MaxHold = MaxHold ?? others.MaxHold,
        GivenMinHold = GivenMinHold ?? others.GivenMinHold,
        GivenKeepIdle = GivenKeepIdle ?? others.GivenKeepIdle,
        GivenDetectDeadlocks = GivenDetectDeadlocks ?? others.GivenDetectDeadlocks,
        GivenLossPolicy = GivenLossPolicy ?? others.GivenLossPolicy,
        GivenOutlivesActivation = GivenOutlivesActivation ?? others.GivenOutlivesActivation,
        Activation = Activation ?? others.Activation,
    };
}
