using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>The result of an acquire.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Grant">The lease, if granted.</param>
/// <param name="Position">The queue position, starting at 1, if queued. For <see cref="LockOutcome.Busy"/>, the
/// position that a waiting request would have had.</param>
/// <param name="Reason">How the request ended, for <see cref="LockOutcome.Ended"/>.</param>
/// <param name="Violation">The violated limit, if rejected.</param>
/// <param name="Cause">A human-readable explanation: for <see cref="LockOutcome.Unavailable"/>, why the outcome is
/// unknown; for <see cref="LockOutcome.Queued"/>, why no client can currently be granted the lock. Null if there is no
/// known cause.</param>
public readonly record struct AcquireReply(
    LockOutcome Outcome,
    LockGrant? Grant = null,
    int Position = 0,
    EndReason Reason = EndReason.None,
    LimitViolation? Violation = null,
    string? Cause = null)
{
    private readonly UncomparedFlag _storeFailing;
    private readonly UncomparedFlag _awaitsStore;

    /// <summary>Creates a reply without a cause.</summary>
    /// <param name="outcome">The outcome.</param>
    /// <param name="grant">The lease, when granted.</param>
    /// <param name="position">The queue position.</param>
    /// <param name="reason">How the request ended.</param>
    /// <param name="violation">The violated limit.</param>
    public AcquireReply(
        LockOutcome outcome, LockGrant? grant, int position, EndReason reason, LimitViolation? violation)
        : this(outcome, grant, position, reason, violation, null)
    {
    }

    /// <summary>Whether the lock was acquired. If true, <see cref="Grant"/> is not null.</summary>
    [MemberNotNullWhen(true, nameof(Grant))]
    public bool IsGranted => Outcome == LockOutcome.Granted;

    /// <summary>Whether the request waited at an <c>AcquireGate</c>, and was never started. In a reply without this
    /// flag, only the cause says so.</summary>
    internal bool IsOverloaded { get => field || Cause == ReleasedMessages.AcquireOverload; init; }

    /// <summary>Whether the lease store has failed the service's last call, so that the reply may be outdated.
    /// </summary>
    internal bool IsStoreFailing
    {
        get => _storeFailing.IsSet;
        init => _storeFailing = new(value);
    }

    /// <summary>Whether a queued request waits for a store call and not for a holder, so that a failure of that call
    /// would make it unavailable.</summary>
    internal bool AwaitsStore
    {
        get => _awaitsStore.IsSet;
        init => _awaitsStore = new(value);
    }

    /// <summary>Creates a reply that rejects a request for violating a limit.</summary>
    /// <param name="violation">The violated limit.</param>
    public static AcquireReply Reject(LimitViolation violation) => new(LockOutcome.Rejected, Violation: violation);
}
