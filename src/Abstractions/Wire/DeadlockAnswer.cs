using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>POST /v1/locks/{key}/deadlock</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeadlockAnswer
{
    /// <summary>The deadlock cycle that cancelling this request would break, starting with the awaited lock; empty if
    /// the request should keep waiting. Locks that the API key may not see are omitted.</summary>
    public required IReadOnlyList<DeadlockItem> Locks { get; init; }

    /// <summary>Converts a deadlock cycle to its HTTP representation.</summary>
    /// <param name="cycle">The locks.</param>
    public static DeadlockAnswer Of(IEnumerable<DeadlockLink> cycle) => new()
    {
        Locks = [.. cycle.Select(static link => new DeadlockItem { Key = link.Key.Value, Holder = link.Holder })],
    };

    /// <summary>Converts this HTTP response to a deadlock cycle.</summary>
    /// <exception cref="ArgumentException">A key is invalid.</exception>
    public IReadOnlyList<DeadlockLink> ToCycle() =>
        [.. Locks.Select(static item => new DeadlockLink(LockKey.Parse(item.Key), item.Holder))];
}
