namespace LockActors;

/// <summary>Describes a limit that a request violates.</summary>
/// <param name="Field">The request field, as named in the HTTP API. It is <c>apiKey</c> if the caller is not
/// authorized, and <see cref="Waiters"/> if the queue is full.</param>
/// <param name="Message">One sentence that states the problem and the limit.</param>
public sealed record LimitViolation(string Field, string Message)
{
    /// <summary>The value of <see cref="Field"/> when the wait queue is full: <c>waiters</c>.</summary>
    public const string Waiters = "waiters";

    /// <summary>Whether the violation is transient, so that the same request may succeed later. Services retry such a
    /// request until its wait timeout.</summary>
    public bool MayPass => Field == Waiters;

    /// <summary>The allowed range, if a TTL was rejected. If the reply had no such fields, it is read from the message.
    /// </summary>
    internal TtlRange? AllowedTtls
    {
        get => Field == TtlRejection.Field ? field ?? ReleasedMessages.ReadAllowedTtls(Message) : null;
        init;
    }

    /// <summary>Creates a violation from the fields of an HTTP response.</summary>
    internal static LimitViolation OfResponse(string field, string? detail, long? minTtlMs, long? maxTtlMs) =>
        new(field, detail ?? $"{field} is not valid.") { AllowedTtls = TtlRange.OfMilliseconds(minTtlMs, maxTtlMs) };

    /// <summary>Whether another violation has the same field and message.</summary>
    /// <param name="other">The other violation.</param>
    public bool Equals(LimitViolation? other) => other is not null && Field == other.Field && Message == other.Message;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Field, Message);
}
