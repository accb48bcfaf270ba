using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>POST /v1/locks/{key}/waits</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WaitsAnswer
{
    /// <summary><c>noted</c>, or <c>unsupported</c> if the lock service keeps no contention history. Always there.
    /// </summary>
    public string? Status { get; init; }
}
