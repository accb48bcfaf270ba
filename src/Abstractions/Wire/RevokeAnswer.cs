using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>DELETE /v1/locks/{key}</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RevokeAnswer
{
    /// <summary><c>revoked</c>, <c>notHeld</c> or <c>unavailable</c>.</summary>
    public required string Status { get; init; }

    /// <summary>Converts a revocation outcome to its HTTP representation.</summary>
    /// <param name="outcome">The outcome.</param>
    public static RevokeAnswer Of(RevokeOutcome outcome) => new()
    {
        Status = outcome switch
        {
            RevokeOutcome.Revoked => WireStatus.Revoked,
            RevokeOutcome.NotHeld => WireStatus.NotHeld,
            _ => WireStatus.Unavailable,
        },
    };

    /// <summary>Converts this HTTP response to an outcome. An unrecognized status becomes
    /// <see cref="RevokeOutcome.Unavailable"/>.</summary>
    public RevokeOutcome ToOutcome() => Status switch
    {
        WireStatus.Revoked => RevokeOutcome.Revoked,
        WireStatus.NotHeld => RevokeOutcome.NotHeld,
        _ => RevokeOutcome.Unavailable,
    };
}
