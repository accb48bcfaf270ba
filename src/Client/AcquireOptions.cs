namespace LockActors.Client;

/// <summary>How to take a lock. What a call does not set is as its client says
/// (<see cref="LockClientOptions.Acquire"/>); what that does not set either has the default named here.</summary>
public sealed partial record AcquireOptions
{
    private static readonly TimeSpan UsualWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(10);
    private static readonly AcquireOptions NothingSet = new();

    /// <summary>How long to wait for the lock. Default: 30 s, but zero for <see cref="ILockClient.TryAcquireAsync"/>,
    /// whatever the client says; range: 0 or more, or <see cref="Timeout.InfiniteTimeSpan"/>, which waits until the
    /// lock is acquired or the call is cancelled; zero does not wait.</summary>
    public TimeSpan Wait
    {
        get => GivenWait ?? Usual(UsualWait);
        init => GivenWait = Given(value, UsualWait);
    }

    /// <summary>How long the lease lasts without a renewal. Default: 30 s, or the <c>MaxTtl</c> of a service in
    /// this process if that is less. The service's limits apply. A lock whose holder dies stays blocked for this long.
    /// </summary>
    public TimeSpan Ttl
    {
        get => GivenTtl ?? Usual(LockRequest.DefaultTtl);
        init => GivenTtl = Given(value, LockRequest.DefaultTtl);
    }

    /// <summary>Whether to hold the lock alone, or together with others who share it. Default:
    /// <see cref="LockMode.Exclusive"/>, or <see cref="LockMode.Semaphore"/> with a <see cref="Limit"/>.</summary>
    public LockMode Mode
    {
        get => GivenMode ?? Usual(UsualMode);
        init => GivenMode = Given(value, UsualMode);
    }

    /// <summary>Makes the lock a semaphore with so many permits. All who use it at a time name the same number.
    /// Default: 0, which sets no limit and equals leaving it out; range: 0 to 10,000.</summary>
    public int Limit { get; init; }

    /// <summary>How many permits of the semaphore to take. Default: 1; range: 1 to <see cref="Limit"/>, at most
    /// 100.</summary>
    public int Permits
    {
        get => GivenPermits ?? Usual(1);
        init => GivenPermits = Given(value, 1);
    }

    /// <summary>The name of the caller, shown to people. Default: none, that of the client
    /// (<see cref="LockClientOptions.Holder"/>) or of the calling grain.</summary>
    public HolderName Holder { get; init; }

    /// <summary>Makes the lock re-entrant for the code that is given this scope: while one call of it holds the lock,
    /// another is granted the same lease, with the same fencing token, and the lock is free when all have released it.
    /// Make one with <see cref="LockActors.ReentrancyScope.New"/> for each flow of work. Default: none, every call
    /// excludes every other.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>Whether the client renews the lease. Default: <see cref="Renewal.Auto"/>.</summary>
    public Renewal Renewal
    {
        get => GivenRenewal ?? Usual(Renewal.Auto);
        init => GivenRenewal = Given(value, Renewal.Auto);
    }

    /// <summary>How long the client goes on renewing at the most; then the lease runs out. Default: null, as the client
    /// says, or as long as it is held; otherwise more than zero, or <see cref="Timeout.InfiniteTimeSpan"/>, which sets
    /// no bound though the client has one.</summary>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>How long the lock stays taken at least, counted from its grant, though it is released before: a job of
    /// a second then does not run again on a machine whose clock is behind. The release does not wait for that time: it
    /// only tells the service that the holder is done. If the process or the client ends first, the lock is free when
    /// its lease runs out, which then is no loss. Its <see cref="ReentrancyScope"/> may take it again meanwhile.
    /// Default: zero; range: 0 to the longest time to live that the service allows (<see cref="LockLimits.MaxTtl"/>).
    /// </summary>
    public TimeSpan MinHold
    {
        get => GivenMinHold ?? Usual(TimeSpan.Zero);
        init => GivenMinHold = Given(value, TimeSpan.Zero);
    }

    /// <summary>How long the client keeps the lease after its release, while no other client wants the lock: who takes
    /// it next in this client needs no message to the service, and gets a new fencing token all the same. Another
    /// client that asks is granted the lock as soon as it is free here, or within 5 s if this process dies. For
    /// exclusive locks whose lease is renewed, over Orleans, and over one Redis, where 1 s is the most that counts;
    /// elsewhere it changes nothing. Default: zero; range: 0 to 10 s.</summary>
    public TimeSpan KeepIdle
    {
        get => GivenKeepIdle ?? Usual(TimeSpan.Zero);
        init => GivenKeepIdle = Given(value, TimeSpan.Zero);
    }

    /// <summary>Whether a wait that could never end is given up: the lock's holder waits, perhaps through others, for a
    /// lock that the caller holds (<see cref="LockDeadlockException"/>). Default: true, once the same waits have stood
    /// for 10 s, or for a third of <see cref="Wait"/> if that is less: a holder may have started a task that it does
    /// not await, and go on. Set it to true to be told within 2 s. Set it to false in such a task if its starter holds
    /// on for longer, and for a lock that such a task releases. The lock does not count as held by its caller then,
    /// either.</summary>
    public bool DetectDeadlocks
    {
        get => GivenDetectDeadlocks ?? Usual(true);
        init => GivenDetectDeadlocks = Given(value, true);
    }

    /// <summary>What happens when the lock is lost. Default: <see cref="LossPolicy.Cancel"/>.</summary>
    public LossPolicy LossPolicy
    {
        get => GivenLossPolicy ?? Usual(LossPolicy.Cancel);
        init => GivenLossPolicy = Given(value, LossPolicy.Cancel);
    }

    /// <summary>Whether a lock that a grain acquires over Orleans stays held when the grain's activation ends. Default:
    /// false; it is released then, and its <see cref="ILockHandle.LostToken"/> fires.</summary>
    public bool OutlivesActivation
    {
        get => GivenOutlivesActivation ?? Usual(false);
        init => GivenOutlivesActivation = Given(value, false);
    }

    /// <summary>The grain activation that makes the call; null outside a grain.</summary>
    internal CallerActivation? Activation { get; init; }

    /// <summary>The time to live that covers <see cref="MinHold"/> also if this process dies.</summary>
    internal TimeSpan FirstTtl => MinHold > Ttl ? MinHold : Ttl;

    internal TimeSpan MaxHoldOrMaxValue =>
        MaxHold is { } limit && limit != Timeout.InfiniteTimeSpan ? limit : TimeSpan.MaxValue;

    internal TimeSpan WaitOrMaxValue => Wait == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : Wait;

    /// <summary>Whether a wait that times out is followed by one try-acquire. A wait may be shorter than the round
    /// trips that a grant takes, and must not be refused a lock that a try would get.</summary>
    internal bool EndsWithATry => WaitOrMaxValue < TimeSpan.FromSeconds(1);

    /// <summary>For how long a cycle of waits must stand before this caller takes it for a deadlock.</summary>
    internal TimeSpan DeadlockPatience => GivenDetectDeadlocks is true
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Min(WaitOrMaxValue.Ticks / 3, UsualPatience.Ticks));

    private LockMode UsualMode => Limit == 0 ? LockMode.Exclusive : LockMode.Semaphore;

    private TimeSpan? GivenWait { get; init; }

    private TimeSpan? GivenTtl { get; init; }

    private TimeSpan? GivenMinHold { get; init; }

    private TimeSpan? GivenKeepIdle { get; init; }

    private LockMode? GivenMode { get; init; }

    private int? GivenPermits { get; init; }

    /// <summary>Whether these options say what kind of lock it is, so that the semaphore of other ones is not
    /// meant.</summary>
    private bool IsOfOwnKind => Limit != 0 || GivenMode is not (null or LockMode.Semaphore);

    private bool? GivenDetectDeadlocks { get; init; }

    private bool? GivenOutlivesActivation { get; init; }

    private Renewal? GivenRenewal { get; init; }

    private LossPolicy? GivenLossPolicy { get; init; }

    /// <summary>What is wrong with these options, whatever the service allows; null when nothing is.</summary>
    internal LimitViolation? FindViolation() =>
        MaxHoldOrMaxValue <= TimeSpan.Zero
            ? new(
                "maxHold",
                $"{nameof(MaxHold)} is {OptionRanges.Show(MaxHoldOrMaxValue)}; it must be more than zero, or "
                + "Timeout.InfiniteTimeSpan.")
        : OptionRanges.ProblemOf(MinHold, TimeSpan.Zero, LockLimits.HighestTtl, nameof(MinHold)) is { } problem
            ? new("minHold", problem)
        : OptionRanges.ProblemOf(KeepIdle, TimeSpan.Zero, CachedLease.Longest, nameof(KeepIdle)) is { } tooLong
            ? new("keepIdle", tooLong)
        : Wait < TimeSpan.Zero && Wait != Timeout.InfiniteTimeSpan
            ? new(
                "waitMs",
                $"{nameof(Wait)} is {OptionRanges.Show(Wait)}; it must be 0 or more, or Timeout.InfiniteTimeSpan.")
        : Limit == 0 && GivenPermits is null or 1 ? null
        : FindViolationOfSemaphore();

    /// <summary>Says in the names of these options what the service refuses in those of its API.</summary>
    internal LimitViolation Explain(LockKey key, LimitViolation violation) => violation.Field switch
    {
        "ttlMs" when MinHold > Ttl =>
            new("minHold", $"{nameof(MinHold)} is longer than a lease may be. {violation.Message}"),
        "limit" => FindViolationOfSemaphore()
            ?? new("limit", $"{nameof(Limit)} is refused for '{key}': {violation.Message}"),
        _ => violation,
    };

    private LimitViolation? FindViolationOfSemaphore()
    {
        if (Mode != LockMode.Semaphore)
        {
            return Limit != 0 ? new("limit", $"{nameof(Limit)} is for a semaphore, but {nameof(Mode)} is {Mode}.")
                : Permits != 1 ? new("permits", $"{nameof(Permits)} is for a semaphore; set {nameof(Limit)} too.")
                : null;
        }

        return OptionRanges.ProblemOf(Limit, 1, LockLimits.MostPermits, nameof(Limit)) is { } ofLimit
            ? new("limit", ofLimit)
            : OptionRanges.ProblemOf(Permits, 1, Math.Min(Limit, LockLimits.MostAtOnce), nameof(Permits))
                is { } ofPermits
                ? new("permits", ofPermits)
            : null;
    }

    /// <summary>How a call takes a lock that only tries: it waits when it says so itself, whatever its client
    /// says.</summary>
    internal static AcquireOptions ToTry(AcquireOptions? call, AcquireOptions client)
    {
        var withoutWait = client with { Wait = TimeSpan.Zero };
        return call?.Over(withoutWait) ?? withoutWait;
    }

    /// <summary>These options, and where they set nothing, the other ones.</summary>
    internal AcquireOptions Over(AcquireOptions others) => others == NothingSet ? this : new()
    {
        GivenWait = GivenWait ?? others.GivenWait,
        GivenTtl = GivenTtl ?? others.GivenTtl,
        GivenMode = GivenMode ?? (Limit == 0 ? others.GivenMode : null),
        Limit = IsOfOwnKind ? Limit : others.Limit,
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
