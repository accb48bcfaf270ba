namespace LockActors;

/// <summary>The result of a renewal or a confirmation.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="ValidFor">How long the lease is valid, counted from <paramref name="CountedFrom"/>, before subtracting
/// the clock drift allowance.</param>
/// <param name="CountedFrom">The time on this process's monotonic clock at which the validity starts.</param>
/// <param name="Reason">How the lease ended, if it is lost.</param>
/// <param name="Violation">The violated limit, if rejected.</param>
/// <param name="Cause">For <see cref="RenewOutcome.Unavailable"/>, a human-readable explanation; null if the cause is
/// unknown.</param>
public readonly record struct RenewReply(
    RenewOutcome Outcome,
    TimeSpan ValidFor = default,
    TimeSpan CountedFrom = default,
    EndReason Reason = EndReason.None,
    LimitViolation? Violation = null,
    string? Cause = null)
{
    /// <summary>Creates a reply without a cause.</summary>
    /// <param name="outcome">The outcome.</param>
    /// <param name="validFor">How long the lease is valid.</param>
    /// <param name="countedFrom">The time at which the validity starts.</param>
    /// <param name="reason">How the lease ended.</param>
    /// <param name="violation">The violated limit.</param>
    public RenewReply(
        RenewOutcome outcome, TimeSpan validFor, TimeSpan countedFrom, EndReason reason, LimitViolation? violation)
        : this(outcome, validFor, countedFrom, reason, violation, null)
    {
    }

    /// <summary>Whether the client may still cache the lease after its holder is done.</summary>
    internal bool MayKeep { get; init; }

    /// <summary>The token of a confirmed lease, or the default if the service does not say. It exceeds that of the
    /// grant if the lease was written again after an activation had loaded and reported it.</summary>
    internal FencingToken Token { get; init; }

    /// <summary>Whether the lease is held as an upgradeable read lock. An upgrade keeps the lease id, so only this
    /// tells a writer that the store has lost its upgrade. It is false if the service does not say.</summary>
    internal bool IsUpgradeable { get; init; }

    /// <summary>Whether the renewal waited at a <c>RenewalGate</c>, and was never started. In a reply without this
    /// flag, only the cause says so.</summary>
    internal bool IsOverloaded { get => field || Cause == ReleasedMessages.RenewalOverload; init; }

    /// <summary>The time on the monotonic clock at which the holder must treat the renewed lease as expired.</summary>
    public TimeSpan ValidUntil => Drift.HolderDeadline(CountedFrom, ValidFor);

    /// <summary>Whether another reply has the same values, whatever the mode of its lock.</summary>
    /// <param name="other">The other reply.</param>
    public bool Equals(RenewReply other) =>
        (Outcome, ValidFor, CountedFrom, Reason, Violation, Cause, MayKeep, Token, IsOverloaded)
        == (other.Outcome, other.ValidFor, other.CountedFrom, other.Reason, other.Violation, other.Cause,
            other.MayKeep, other.Token, other.IsOverloaded);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Outcome, ValidFor, CountedFrom, Reason);
}
