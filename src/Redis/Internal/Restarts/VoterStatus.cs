namespace LockActors.Redis;

/// <summary>Whether a master may vote in its quorum.</summary>
internal enum VoterStatus
{
    /// <summary>It has not reported its uptime and run id yet.</summary>
    Unknown = 0,

    /// <summary>It restarted recently and may have lost valid leases, so it has no vote on new ones. It still votes for
    /// the leases that it has kept, because it cannot have granted them to another client.</summary>
    Young = 1,

    /// <summary>It is another master under a second name, and has no vote.</summary>
    Duplicate = 2,

    /// <summary>It votes.</summary>
    Voter = 3,
}
