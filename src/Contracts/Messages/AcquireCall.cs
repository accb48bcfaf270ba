using System.ComponentModel;

namespace LockActors.Contracts;

/// <summary>The arguments of <see cref="ILockGrain.AcquireAsync"/>. <see cref="LockLimits"/> defines their
/// ranges.</summary>
/// <remarks>Most applications want the overloads of <c>AcquireAsync</c> that return a handle, which also renew the
/// lease.</remarks>
[GenerateSerializer, Immutable]
[Alias("LockActors.AcquireCall")]
public sealed partial record AcquireCall
{
    /// <summary>The idempotency key of the request. Default: a new id for each new call object, so that sending the
    /// same object again is a retry.</summary>
    [Id(0)]
    public Guid RequestId { get; init; } = LockActors.RequestId.New().Value; // Guid.NewGuid() asks the system.

    /// <summary>The caller's display name; see <see cref="HolderName"/>. Default: the id of the calling grain, or
    /// outside a grain a name derived from <see cref="RequestId"/>.</summary>
    [Id(11)]
    public string? Holder { get; init; }

    /// <summary>Obsolete. The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder. A name makes no lock re-entrant; Scope does.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? Owner
    {
        get => Holder;
        init => Holder = value;
    }

    /// <summary>The lock mode. Default: exclusive.</summary>
    [Id(2)]
    public LockMode Mode { get; init; }

    /// <summary>How long the lease lasts unless it is renewed. Default: 30 s.</summary>
    [Id(3)]
    public TimeSpan Ttl { get; init; } = LockRequest.DefaultTtl;

    /// <summary>How long the request stays in the queue, counted from the first call. Without <see cref="Hold"/> the
    /// call itself does not wait: it answers <see cref="LockOutcome.Queued"/>, and must be repeated. Default: zero, do
    /// not wait; <see cref="TimeSpan.MaxValue"/> waits without end.</summary>
    [Id(4)]
    public TimeSpan Wait { get; init; }

    /// <summary>The number of fencing tokens to reserve. Default: 1.</summary>
    [Id(5)]
    public int TokenBlock { get; init; } = 1;

    /// <summary>The observer to notify when a waiting request is granted. Default: null, the caller polls.</summary>
    [Id(6)]
    public ILockObserver? Observer { get; init; }

    /// <summary>For a repeated call, how long the request has already waited. A grain that lost its queue uses it to
    /// restore the order of the waiters. Default: zero.</summary>
    [Id(7)]
    public TimeSpan WaitedFor { get; init; }

    /// <summary>Identifies the client call that makes this request, for <see cref="ILockGrain.DetachAsync"/>. It stays
    /// the same when that call polls again. Default: 0, none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(8)]
    public long Ask { get; init; }

    /// <summary>Makes the lock re-entrant; see <see cref="ReentrancyScope"/>. Default: all zero, not
    /// re-entrant.</summary>
    [Id(9)]
    public Guid Scope { get; init; }

    /// <summary>The long-poll timeout, not how long the lock is held: how long this call stays open while the request
    /// is queued. It returns a confirmed grant as soon as there is one. Otherwise it returns
    /// <see cref="LockOutcome.Queued"/>, and must be repeated. Default: zero, return at once; capped at 20 s.</summary>
    [Id(10)]
    public TimeSpan Hold { get; init; }

    /// <summary>The semaphore's total number of permits. Default: 0, for the other modes.</summary>
    [Id(12)]
    public int Limit { get; init; }

    /// <summary>Whether the request may share a semaphore with users of another <see cref="Limit"/>; see
    /// <see cref="LockRequest.AllowMixedLimits"/>. Default: false.</summary>
    [Id(26)]
    public bool AllowMixedLimits { get; init; }

    /// <summary>The id of the upgradeable lease to upgrade to exclusive. Default: all zero, none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(14)]
    public Guid Raises { get; init; }

    /// <summary>Whether the caller asks to cache the lease for the next holder in its process. It must release the
    /// lease when <see cref="Observer"/> receives a recall. Default: false.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(15)]
    public bool MayKeep { get; init; }

    /// <summary>Obsolete. It is accepted and ignored.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(16)]
    public bool MayLinger { get; init; }

    /// <summary>The number of semaphore permits to acquire. Default: 1.</summary>
    [Id(13)]
    public int Permits { get; init; } = 1;

    /// <summary>The name of the API key that asked for the lock over HTTP, for operators. Default: none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Id(17)]
    public string? ApiKeyName { get; init; }

    /// <summary>The request context in which the grain notifies <see cref="Observer"/>. The silo sets it when it
    /// receives the call, and the grain takes it along when it migrates.</summary>
    [Id(18)]
    internal Dictionary<string, object>? Context { get; init; }

    /// <summary>See <see cref="LockRequest.IsExtra"/>.</summary>
    [Id(19)]
    internal bool IsExtra { get; init; }

    /// <summary>See <see cref="LockRequest.WaitedLocally"/>.</summary>
    [Id(22)]
    internal TimeSpan WaitedLocally { get; init; }

    /// <summary>See <see cref="LockRequest.CallerSilo"/>.</summary>
    [Id(23)]
    internal string? CallerSilo { get; init; }

    /// <summary>The holder name for a call without one. The silo sets it when it receives the call from a grain.
    /// </summary>
    [Id(24)]
    internal string? CallingGrain { get; init; }

    /// <summary>See <see cref="LockRequest.TraceId"/>. The silo needs no activity propagation for it.</summary>
    [Id(25)]
    internal string? TraceId { get; init; }

    /// <summary>When the request was first made, in microseconds since 1970. With <see cref="WaitedFor"/>, it shows how
    /// late a call is. It is 0 unless the caller <see cref="LockRequest.AlwaysConfirms"/> by itself.</summary>
    [Id(27)]
    internal long AskedAt { get; init; }

    /// <summary>The <see cref="GrantNotice.OfferedAt"/> of the upgrade that this call takes, or 0.</summary>
    [Id(29)]
    internal long OfferedAt { get; init; }

    /// <summary>How long the request's previous call took, by the caller's monotonic clock. It is zero in the first
    /// call, and unless the caller <see cref="LockRequest.AlwaysConfirms"/>.</summary>
    [Id(30)]
    internal TimeSpan RoundTrip { get; init; }

    /// <summary>How long after its first attempt the router has sent this call on a detour; zero in a first attempt.
    /// The call is late by that much, but its caller is not slow.</summary>
    [Id(31)]
    internal TimeSpan ResentAfter { get; init; }

    /// <summary>Replaces <see cref="AskedAt"/> if the request <see cref="LockRequest.IsProxied"/>. A silo that ignores
    /// it makes no grant that needs the proxy's confirmation.</summary>
    [Id(32)]
    internal long ProxyAskedAt { get; init; }

    /// <summary>Whichever of <see cref="AskedAt"/> and <see cref="ProxyAskedAt"/> is set, or 0.</summary>
    internal long FirstAskedAt => AskedAt != 0 ? AskedAt : ProxyAskedAt;
}
