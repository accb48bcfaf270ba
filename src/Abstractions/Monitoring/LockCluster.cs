using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The processes and the lease store that make up a lock service.</summary>
public sealed record LockCluster
{
    /// <summary>The processes that host locks.</summary>
    public required IReadOnlyList<LockMember> Members { get; init; }

    /// <summary>Where leases are stored: <c>none</c> (in memory), <c>file</c>, <c>redis</c>, <c>redlock</c> or
    /// <c>storage</c>. It is <c>unknown</c> if no silo answered.</summary>
    public string Store { get; init; } = "none";

    /// <summary>For how long the lease store has certainly kept its data; null if unknown. For a database, it is
    /// longer than any lease.</summary>
    [JsonPropertyName("storeAgeMs")]
    public TimeSpan? StoreAge { get; init; }

    /// <summary>The Redis masters of the lease store, as seen by the responding process.</summary>
    public IReadOnlyList<StoreMaster> Masters { get; init; } = [];

    /// <summary>The findings of the store check. Null if the store has no check, or the responding process does not
    /// report findings.</summary>
    public IReadOnlyList<StoreFinding>? Findings { get; init; }
}
