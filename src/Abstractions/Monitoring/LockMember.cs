namespace LockActors.Monitoring;

/// <summary>A process of the lock service that hosts locks, such as a silo.</summary>
public sealed record LockMember
{
    /// <summary>The address that identifies the member in lock lists and events.</summary>
    public required string Address { get; init; }

    /// <summary>The member's configured name.</summary>
    public required string Name { get; init; }

    /// <summary>The member's cluster membership status, for example <c>Active</c>.</summary>
    public required string Status { get; init; }

    /// <summary>Whether the member responded to this query.</summary>
    public bool Answered { get; init; }

    /// <summary>When the member started; null if it did not respond.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The number of locks held on the member; null if it did not respond.</summary>
    public int? Held { get; init; }

    /// <summary>The number of requests waiting on the member; null if it did not respond.</summary>
    public int? Waiting { get; init; }

    /// <summary>Up to five of the member's keys with the most waiters; null if it reported none.</summary>
    public IReadOnlyList<string>? BusiestKeys { get; init; }

    /// <summary>Whether the member can serve the keys of a silo that fails; null if it did not respond, is no silo, or
    /// does not report it.</summary>
    public bool? IsStandbyReady { get; init; }

    /// <summary>Why the member is not ready to be a standby, for example <c>leases are in memory</c>; otherwise null.
    /// </summary>
    public string? WhyNoStandby { get; init; }

    /// <summary>Whether standbys serve the locks of this active member, which did not respond; null for any other
    /// member, and if that is unknown.</summary>
    public bool? IsServedByStandbys { get; init; }

    /// <summary>Why no standby serves the locks of this member, which did not respond; otherwise null.</summary>
    public string? WhyUnserved { get; init; }

    /// <summary>When other silos declared the member dead; null if they have not.</summary>
    public DateTimeOffset? DeclaredDeadAt { get; init; }

    /// <summary>Whether a silo that started later has taken the place of this dead member, so that the cluster has
    /// regained its size; null if the member is not dead.</summary>
    public bool? IsReplaced { get; init; }
}
