using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>POST /v1/locks/{key}/let-expire</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LetExpireAnswer
{
    /// <summary><c>noted</c>, <c>notHeld</c>, <c>unsupported</c> or <c>unavailable</c>.</summary>
    public required string Status { get; init; }

    /// <summary>Converts a let-expire outcome to its HTTP representation.</summary>
    /// <param name="outcome">The outcome.</param>
    public static LetExpireAnswer Of(LetExpireOutcome outcome) => new()
    {
        Status = outcome switch
        {
            LetExpireOutcome.Noted => WireStatus.Noted,
            LetExpireOutcome.NotHeld => WireStatus.NotHeld,
            LetExpireOutcome.Unsupported => WireStatus.Unsupported,
            _ => WireStatus.Unavailable,
        },
    };

    /// <summary>Converts this HTTP response to an outcome. An unrecognized status becomes
    /// <see cref="LetExpireOutcome.Unavailable"/>.</summary>
    public LetExpireOutcome ToOutcome() => Status switch
    {
        WireStatus.Noted => LetExpireOutcome.Noted,
        WireStatus.NotHeld => LetExpireOutcome.NotHeld,
        WireStatus.Unsupported => LetExpireOutcome.Unsupported,
        _ => LetExpireOutcome.Unavailable,
    };
}
