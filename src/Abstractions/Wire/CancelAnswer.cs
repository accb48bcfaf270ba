using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The HTTP response to a cancellation.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CancelAnswer
{
    /// <summary><c>cancelled</c>, <c>unknown</c> or <c>unavailable</c>.</summary>
    public required string Status { get; init; }

    /// <summary>Converts a cancellation outcome to its HTTP representation.</summary>
    /// <param name="outcome">The outcome.</param>
    public static CancelAnswer Of(CancelOutcome outcome) => new()
    {
        Status = outcome switch
        {
            CancelOutcome.Cancelled => WireStatus.Cancelled,
            CancelOutcome.Unknown => WireStatus.Unknown,
            _ => WireStatus.Unavailable,
        },
    };

    /// <summary>Converts this HTTP response to an outcome. An unrecognized status becomes
    /// <see cref="CancelOutcome.Unavailable"/>.</summary>
    public CancelOutcome ToOutcome() => Status switch
    {
        WireStatus.Cancelled => CancelOutcome.Cancelled,
        WireStatus.Unknown => CancelOutcome.Unknown,
        _ => CancelOutcome.Unavailable,
    };
}
