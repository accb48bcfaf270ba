using System.Diagnostics.CodeAnalysis;

namespace LockActors.Contracts;

/// <summary>The result of <see cref="ILockGrain.AcquireAsync"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.AcquireResult")]
public sealed record AcquireResult
{
    /// <summary>The outcome of the acquire.</summary>
    [Id(0)]
    public required LockOutcome Outcome { get; init; }

    /// <summary>The grant, when granted.</summary>
    [Id(1)]
    public GrantNotice? Grant { get; init; }

    /// <summary>The queue position, starting at 1, if the outcome is queued or busy.</summary>
    [Id(2)]
    public int Position { get; init; }

    /// <summary>How the request ended, if the outcome is <see cref="LockOutcome.Ended"/>.</summary>
    [Id(3)]
    public EndReason Reason { get; init; }

    /// <summary>The request field that violates a limit, when rejected.</summary>
    [Id(4)]
    public string? Field { get; init; }

    /// <summary>A human-readable explanation: if rejected, what is wrong with the field; if unavailable, why the
    /// outcome is unknown; if queued, why no client can currently be granted the lock.</summary>
    [Id(5)]
    public string? Message { get; init; }

    /// <summary>The details of a failure. Null if there are none, or if the silo or the gateway does not know this
    /// field.</summary>
    [Id(6)]
    internal FailureDetails? Details { get; init; }

    /// <summary>Whether the lock was acquired. If true, <see cref="Grant"/> is not null.</summary>
    [MemberNotNullWhen(true, nameof(Grant))]
    public bool IsGranted => Outcome == LockOutcome.Granted;

    /// <summary>Whether the silo does not reach the store. One that sends no details shows that only by a cause that is
    /// no rejection, and only while it knows of no holder.</summary>
    internal bool ReportsOutage => Details?.IsStoreFailing ?? this is { Message: not null, Field: null };

    /// <summary>Whether another result has the same values in its public properties.</summary>
    /// <param name="other">The other result.</param>
    public bool Equals(AcquireResult? other) => other is not null && PublicValues() == other.PublicValues();

    /// <inheritdoc/>
    public override int GetHashCode() => PublicValues().GetHashCode();

    private (LockOutcome, GrantNotice?, int, EndReason, string?, string?) PublicValues() =>
        (Outcome, Grant, Position, Reason, Field, Message);
}
