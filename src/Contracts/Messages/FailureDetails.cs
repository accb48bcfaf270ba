namespace LockActors.Contracts;

/// <summary>The facts of a failed call on which a client acts. Its message is only for people.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.FailureDetails")]
internal sealed record FailureDetails
{
    /// <summary>Whether too many calls were waiting, so that this one was never started.</summary>
    [Id(0)]
    public bool IsOverloaded { get; init; }

    [Id(1)]
    public TimeSpan? MinTtl { get; init; }

    [Id(2)]
    public TimeSpan? MaxTtl { get; init; }

    /// <inheritdoc cref="AcquireReply.IsStoreFailing"/>
    [Id(3)]
    public bool IsStoreFailing { get; init; }

    /// <inheritdoc cref="AcquireReply.AwaitsStore"/>
    [Id(4)]
    public bool AwaitsStore { get; init; }

    /// <returns>Null if there is nothing to send.</returns>
    public static FailureDetails? Of(in AcquireReply reply) => reply.IsStoreFailing || reply.AwaitsStore
        ? new() { IsStoreFailing = reply.IsStoreFailing, AwaitsStore = reply.AwaitsStore }
        : Of(reply.Violation, reply.IsOverloaded);

    /// <returns>Null if there is nothing to send.</returns>
    public static FailureDetails? Of(LimitViolation? violation, bool isOverloaded = false) =>
        violation?.AllowedTtls is { } allowed ? new() { MinTtl = allowed.Min, MaxTtl = allowed.Max }
        : isOverloaded ? new() { IsOverloaded = true }
        : null;

    /// <summary>Reads the violation of a result; null if the call was not rejected.</summary>
    public static LimitViolation? ViolationOf(string? field, string? message, FailureDetails? details) => field is null
        ? null
        : new(field, message ?? "") { AllowedTtls = TtlRange.Of(details?.MinTtl, details?.MaxTtl) };
}
