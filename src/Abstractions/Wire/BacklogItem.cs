using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The callers that wait for a lock inside one client, as that client last reported them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BacklogItem
{
    /// <summary>The client's holder name, which by default names its process.</summary>
    public required string Process { get; init; }

    /// <summary>The number of waiting callers.</summary>
    public int Count { get; init; }

    /// <summary>How long the first of them had waited.</summary>
    public long LongestWaitMs { get; init; }

    internal static BacklogItem Of(BacklogSnapshot backlog) => new()
    {
        Process = backlog.Process,
        Count = backlog.Count,
        LongestWaitMs = WireDurations.Floor(backlog.LongestWait),
    };

    internal BacklogSnapshot ToSnapshot() =>
        new() { Process = Process, Count = Count, LongestWait = WireDurations.Read(LongestWaitMs) };
}
