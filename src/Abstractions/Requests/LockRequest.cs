namespace LockActors;

/// <summary>The parameters of an acquire. <see cref="LockLimits"/> defines their ranges.</summary>
public sealed partial record LockRequest
{
    /// <summary>The default of <see cref="Ttl"/>: 30 seconds.</summary>
    public static readonly TimeSpan DefaultTtl = TimeSpan.FromSeconds(30);

    /// <summary>The duration that represents an infinite wait: 100 years, which can be added to any clock without
    /// overflow.</summary>
    internal static readonly TimeSpan WithoutEnd = TimeSpan.FromDays(36_525);

    /// <summary>How long a caller over Orleans waits for an answer before it may turn to another activation.</summary>
    internal static readonly TimeSpan OverdueAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>A wait below this can be shorter than the round trips of a grant. It must not fail where a try-acquire
    /// would succeed.</summary>
    internal static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(1);

    /// <summary>The idempotency key of the request; a retry uses the same id. Required.</summary>
    public required RequestId Id { get; init; }

    /// <summary>The caller's display name. Default: none, a name is derived from <see cref="Id"/>.</summary>
    public HolderName Holder { get; init; }

    /// <summary>Makes the lock re-entrant: if a request with the same scope holds the lock, this request is granted the
    /// same lease and the hold count increases. Default: none, requests exclude each other.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>The lock mode. Default: <see cref="LockMode.Exclusive"/>.</summary>
    public LockMode Mode { get; init; }

    /// <summary>The upgradeable lease to upgrade to exclusive. The caller keeps that lease whatever the outcome.
    /// Default: none.</summary>
    public LeaseId Raises { get; init; }

    /// <summary>The semaphore's total number of permits; all concurrent users must specify the same value, unless they
    /// set <see cref="AllowMixedLimits"/>. Default: 0, for the other modes.</summary>
    public int Limit { get; init; }

    /// <summary>Whether the request may share a semaphore with users of another <see cref="Limit"/>. It is granted when
    /// the permits in use, with its own, fit its own limit. Default: false; the other modes ignore it.</summary>
    public bool AllowMixedLimits { get; init; }

    /// <summary>The limit that other requests without <see cref="AllowMixedLimits"/> must have, or 0 for any.</summary>
    internal int FixedLimit => AllowMixedLimits ? 0 : Limit;

    /// <summary>Whether it asks for permits of a semaphore, and allows mixed limits.</summary>
    internal bool MixesLimits => AllowMixedLimits && Limit > 0;

    /// <summary>The number of semaphore permits to acquire. Default: 1.</summary>
    public int Permits { get; init; } = 1;

    /// <summary>How long the lease lasts unless it is renewed. Default: 30 seconds; range:
    /// <see cref="LockLimits.MinTtl"/> to <see cref="LockLimits.MaxTtl"/>.</summary>
    public TimeSpan Ttl { get; init; } = DefaultTtl;

    /// <summary>How long to wait in the queue. Default: zero, do not wait; range: 0 or more. Longer values than 100
    /// years, such as <see cref="TimeSpan.MaxValue"/>, are treated as 100 years. Regardless of this value, a request
    /// whose client has disconnected is dropped after <see cref="LockLimits.LivenessWindow"/>.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>For a retry, how much of <see cref="Wait"/> has already elapsed. It is only read by a service that lost
    /// its queue, to restore the original order of the waiters. Default: zero.</summary>
    public TimeSpan WaitedFor { get; init; }

    /// <summary>The long-poll timeout, not how long the lock is held: how long this call stays open while the request
    /// is queued. The call then returns <see cref="LockOutcome.Queued"/>, and the caller must repeat it with the same
    /// id within <see cref="LockLimits.LivenessWindow"/>. Default: null, the whole wait.</summary>
    public TimeSpan? Hold { get; init; }

    /// <summary>The number of fencing tokens to reserve, for a holder that hands the lease off within its process. The
    /// grant has fewer if the lock is acquired so often that tokens would run ahead of the clock. Default: 1; range: 1
    /// to <see cref="LockLimits.MaxTokenBlock"/>.</summary>
    public int TokenBlock { get; init; } = 1;

    /// <summary>Whether the request stays queued when the call is cancelled. Default: false, cancelling the call
    /// cancels the request. If true, the request keeps its position for <see cref="LockLimits.LivenessWindow"/> and
    /// resumes when it is repeated with the same id; a grant made in the meantime lasts for
    /// <see cref="LockLimits.ConfirmWindow"/>. This is for transports whose connection may break. To give up, call
    /// <see cref="ILockService.CancelAsync"/>.</summary>
    public bool OutlivesCall { get; init; }

    /// <summary>Whether a cancelled call returns "queued", which the caller ignores, instead of throwing. An exception
    /// costs as much as several requests and is rethrown by every method on the stack, so thousands of connections
    /// breaking at once would delay all other requests.</summary>
    internal bool AnswersWhenCancelled { get; init; }

    /// <summary>The transport-specific recipient of a grant that is made while no call is open. Default: null, the
    /// caller gets the grant when it polls again.</summary>
    internal object? Caller { get; init; }

    /// <summary>Whether the client asks to cache the lease after its holder is done, until it is recalled.</summary>
    internal bool MayKeep { get; init; }

    /// <summary>Whether the caller is a lock client in the service's own process. Such a caller never repeats a call
    /// late, and never renews or releases its lease through another instance. Transports do not carry it.</summary>
    internal bool IsInProcess { get; init; }

    /// <summary>The client's lease cache, which receives recalls. Default: null, recalls go to
    /// <see cref="Caller"/>.</summary>
    internal ILeaseCache? Keeper { get; init; }

    /// <summary>The client, for a service in its own process. Transports do not carry it.</summary>
    internal ILeaseLossListener? LossListener { get; init; }

    /// <summary>Whether the client already holds or requests the lock for another caller, behind which this caller can
    /// wait locally. A full queue rejects such a request without a retry, and such a request never causes the rejection
    /// of an ordinary one.</summary>
    internal bool IsExtra { get; init; }

    /// <summary>Whether this try-acquire repeats a request whose outcome a standby has counted.</summary>
    internal bool IsServedElsewhere { get; init; }

    /// <summary>Whether the caller sends a confirmation for every provisional grant, and takes the offer of an upgrade.
    /// A repeat of its request then confirms nothing, because it may be a late copy.</summary>
    internal bool AlwaysConfirms { get; init; }

    /// <summary>Whether it is the transport that <see cref="AlwaysConfirms"/>, as the proxy of a caller that knows
    /// neither holds nor offers, such as an HTTP client. That caller may also confirm a grant by renewing it, or by
    /// repeating its request, so a repeat confirms unless it <see cref="IsOverdue"/>.</summary>
    internal bool IsProxied { get; init; }

    /// <summary>Whether this call took longer than <see cref="OverdueAfter"/> to arrive, or repeats one that did. Only
    /// a caller that <see cref="AlwaysConfirms"/> has such calls.</summary>
    internal bool IsOverdue { get; init; }

    /// <summary>How long the caller's calls take, if that is longer than <see cref="OverdueAfter"/>; otherwise zero.
    /// A provisional grant waits that much longer for its confirmation.</summary>
    internal TimeSpan RoundTrip { get; init; }

    /// <summary>Whether this call has reached a silo that was silent a moment ago, or cannot reach its store. A standby
    /// may have served the request or its scope.</summary>
    internal bool MayBeRerouted { get; init; }

    /// <summary>Whether this call takes the upgrade that its request was offered.</summary>
    internal bool TakesOffer { get; init; }

    /// <summary>The kind of standby that this call has reached, if any.</summary>
    internal StandbyKind Standby { get; init; }

    /// <summary>Whether it asks for an exclusive lock that its scope may hold several times.</summary>
    internal bool IsReentrant => Mode == LockMode.Exclusive && !ReentrancyScope.IsNone;

    /// <summary>The grains that wait on the caller's silo, which the service counts for operators.</summary>
    internal IClientBacklog? Backlog { get; init; }

    /// <summary>Whether a grant that had to wait is provisional until the caller confirms it, within
    /// <see cref="LockLimits.ConfirmWindow"/>. Default: false.</summary>
    public bool NeedsConfirm { get; init; }

    /// <summary>How long the caller waited inside its client before it made this request, for statistics.</summary>
    internal TimeSpan WaitedLocally { get; init; }

    /// <summary>The caller's trace, if it is recorded. The Orleans transport or the lock's actor sets it.</summary>
    internal string? TraceId { get; init; }

    /// <summary>The address of the silo on which the caller runs, for operators. Null for a client.</summary>
    internal string? CallerSilo { get; init; }

    /// <summary>The name of the API key that asked for the lock over HTTP, for operators.</summary>
    internal string? ApiKeyName { get; init; }
}
