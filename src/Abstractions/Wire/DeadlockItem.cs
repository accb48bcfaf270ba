using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>One lock in a deadlock cycle. Its holder waits for the next lock in the cycle; the last holder waits for
/// the first lock.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeadlockItem
{
    /// <summary>The lock key.</summary>
    public required string Key { get; init; }

    /// <summary>The name of its holder.</summary>
    public required string Holder { get; init; }
}
