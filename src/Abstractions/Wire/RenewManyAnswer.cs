using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>POST /v1/renew</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenewManyAnswer
{
    /// <summary>One answer for each lease, in the order of the request.</summary>
    public required IReadOnlyList<RenewAnswer> Replies { get; init; }
}
