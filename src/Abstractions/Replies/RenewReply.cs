namespace LockActors;

/// <summary>The answer to a renewal or a confirmation.</summary>
/// <param name="Outcome">What came of it.</param>
/// <param name="ValidFor">How long the lease lasts, counted from <paramref name="CountedFrom"/>, before drift is
/// taken off.</param>
/// <param name="CountedFrom">The moment on this process's monotonic clock from which the time counts.</param>
/// <param name="Reason">How the lease ended, when it is lost.</param>
/// <param name="Violation">The limit that was broken, when rejected.</param>
/// <param name="Cause">Why the outcome is unknown, for people, when <see cref="RenewOutcome.Unavailable"/>; null when
/// that is not known either.</param>
public readonly record struct RenewReply(
    RenewOutcome Outcome,
    TimeSpan ValidFor = default,
    TimeSpan CountedFrom = default,
    EndReason Reason = EndReason.None,
    LimitViolation? Violation = null,
    string? Cause = null)
{
    /// <summary>A reply without a cause.</summary>
    /// <param name="outcome">What came of it.</param>
    /// <param name="validFor">How long the lease lasts.</param>
    /// <param name="countedFrom">The moment from which the time counts.</param>
    /// <param name="reason">How the lease ended.</param>
    /// <param name="violation">The limit that was broken.</param>
    public RenewReply(
        RenewOutcome outcome, TimeSpan validFor, TimeSpan countedFrom, EndReason reason, LimitViolation? violation)
        : this(outcome, validFor, countedFrom, reason, violation, null)
    {
    }

    /// <summary>Whether the client may still keep the lease when its holder is done.</summary>
    internal bool MayKeep { get; init; }

    /// <summary>The moment on the monotonic clock until which the holder may rely on the lease, when renewed.</summary>
    public TimeSpan ValidUntil => Drift.HolderDeadline(CountedFrom, ValidFor);
}
