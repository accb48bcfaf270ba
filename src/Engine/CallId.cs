using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>Identifies an open call, so that its answer can be routed to the caller.</summary>
/// <param name="Value">A number that is unique among the open calls of a key, or 0 for no call.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct CallId(long Value)
{
    /// <summary>Whether this id stands for no call. An answer without a call is pushed to the waiter.</summary>
    public bool IsNone => Value == 0;
}
