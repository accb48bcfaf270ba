namespace LockActors.Monitoring;

/// <summary>Records who revokes a lock and why. It appears in the event, the lock's history and the log.</summary>
/// <param name="By">Who revokes the lock, for example a login name; at most <see cref="MaxByLength"/>
/// characters.</param>
/// <param name="Reason">Why the lock is revoked; at most <see cref="MaxReasonLength"/> characters.</param>
public sealed record RevokeNote(string? By = null, string? Reason = null)
{
    /// <summary>The maximum length of <see cref="By"/>: 128 characters.</summary>
    public const int MaxByLength = 128;

    /// <summary>The maximum length of <see cref="Reason"/>: 500 characters.</summary>
    public const int MaxReasonLength = 500;

    /// <summary>The text that is logged if no reason was given.</summary>
    internal const string NoReason = "no reason given";

    /// <summary>Validates that both strings are printable, well-formed and not too long. Returns the violated limit, or
    /// null.</summary>
    public LimitViolation? Check() => Explain("by", By, MaxByLength) ?? Explain("reason", Reason, MaxReasonLength);

    private static LimitViolation? Explain(string field, string? text, int maxLength) =>
        text is not null && TextValidation.Explain(field, text, maxLength) is { } error ? new(field, error) : null;
}
