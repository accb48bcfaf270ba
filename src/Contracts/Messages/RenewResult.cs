namespace LockActors.Contracts;

/// <summary>The result of renewing or confirming a lease at a lock grain.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.RenewResult")]
public sealed record RenewResult
{
    /// <summary>The outcome of the renewal or confirmation.</summary>
    [Id(0)]
    public required RenewOutcome Outcome { get; init; }

    /// <summary>The lease's remaining validity when the grain sent this message. The holder must count it from before
    /// it sent its call.</summary>
    [Id(1)]
    public TimeSpan ValidFor { get; init; }

    /// <summary>Whether the caller may still cache the lease after its holder is done. Default: false.</summary>
    [Id(5)]
    public bool MayKeep { get; init; }

    /// <summary>How the lease ended, when it is lost.</summary>
    [Id(2)]
    public EndReason Reason { get; init; }

    /// <summary>The request field that violates a limit, when rejected.</summary>
    [Id(3)]
    public string? Field { get; init; }

    /// <summary>A human-readable explanation: if rejected, what is wrong with the field; if unavailable, why the
    /// outcome is unknown.</summary>
    [Id(4)]
    public string? Message { get; init; }

    /// <summary>In a batch, whether the application's code may have failed this renewal, as a call filter does.
    /// </summary>
    [Id(6)]
    internal bool WasFiltered { get; init; }

    /// <summary>The address of the silo that serves the lock, to which further batches can go directly. It is null from
    /// a single silo, one without standbys, and one that does not know this field.</summary>
    [Id(7)]
    internal string? Silo { get; init; }

    /// <summary>The details of a failure. Null if there are none, or if the silo or the gateway does not know this
    /// field.</summary>
    [Id(8)]
    internal FailureDetails? Details { get; init; }

    /// <summary>See <see cref="RenewReply.Token"/>. It is 0 for a renewal, and from a silo that does not know this
    /// field.</summary>
    [Id(9)]
    internal long Token { get; init; }

    /// <summary>Whether the lease is held as an upgradeable read lock. If a renewal that was sent after an upgrade says
    /// so, the store has lost that upgrade, and the caller must stop writing. It is false from a silo that does not
    /// know this field.</summary>
    [Id(10)]
    public bool IsUpgradeable { get; init; }

    /// <summary>Whether another result has the same values in its public properties, apart from
    /// <see cref="IsUpgradeable"/>.</summary>
    /// <param name="other">The other result.</param>
    public bool Equals(RenewResult? other) => other is not null && PublicValues() == other.PublicValues();

    /// <inheritdoc/>
    public override int GetHashCode() => PublicValues().GetHashCode();

    private (RenewOutcome, TimeSpan, bool, EndReason, string?, string?) PublicValues() =>
        (Outcome, ValidFor, MayKeep, Reason, Field, Message);
}
