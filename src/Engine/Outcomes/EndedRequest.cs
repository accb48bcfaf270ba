using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>The outcome of a finished request, which is remembered so that a late or repeated call gets the same
/// answer.</summary>
/// <param name="Request">The id of the request.</param>
/// <param name="Lease">Its lease id, or none if it had no lease.</param>
/// <param name="Reason">Why it ended.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EndedRequest(RequestId Request, LeaseId Lease, EndReason Reason)
{
    /// <summary>How many holds of its re-entrancy scope were left. It does not migrate with the key.</summary>
    internal int HoldsLeft { get; init; }

    /// <summary>Whether it was an upgrade, which has no hold of its own at any activation.</summary>
    internal bool WasUpgrade { get; init; }
}
