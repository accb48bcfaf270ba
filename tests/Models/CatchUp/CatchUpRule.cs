namespace LockActors.Models.CatchUp;

/// <summary>The rules by which a restarted Redlock master catches up. Without any one of them, a promise of
/// <see cref="QuorumState"/> breaks.</summary>
public enum CatchUpRule
{
    /// <summary>Votes: those of a young master do not count for a grant.</summary>
    YoungMasterGrantsNothing,

    /// <summary>Votes: those of a young master count for a renewal only if it has kept the lease through its
    /// restart.</summary>
    OnlyKeptLeaseRenews,

    /// <summary>Votes: once the copy has begun, no grant or renewal counts one from the target's earlier run.</summary>
    WaitForGrants,

    /// <summary>Votes: nor does a release or a revoke.</summary>
    WaitForRemovals,

    /// <summary>Write-behind: it replaces only a value whose fencing counter is below its token.</summary>
    WriteBehindComparesCounter,

    /// <summary>Write-behind: a tombstone refuses it.</summary>
    WriteBehindChecksTombstone,

    /// <summary>Write-behind: a master that may vote again refuses it.</summary>
    WriteBehindOnlyWhileYoung,

    /// <summary>Sources: they are a majority of all masters, without the target.</summary>
    MajorityOfSources,

    /// <summary>Sources: each may vote when it is read.</summary>
    SourcesAreVoters,

    /// <summary>Counters: the target's fencing counter is raised to those of the sources.</summary>
    CountersAreCopied,

    /// <summary>Counters: they are raised before any value is written.</summary>
    CountersFirst,

    /// <summary>Copy: a lease is copied only from a majority of all masters.</summary>
    CopyNeedsMajority,

    /// <summary>Copy: a lease on fewer sources stays on the target only if the target has kept it.</summary>
    MinorityLeaseMustBeKept,

    /// <summary>Copy: and only if no source has it under another name.</summary>
    MinorityLeaseHasOneName,

    /// <summary>Copy: it lasts for the longest remaining time on any source.</summary>
    LongestTime,

    /// <summary>Copy: it has the highest journal version of any source.</summary>
    HighestJournal,

    /// <summary>Copy: a tombstone refuses it.</summary>
    CopyChecksTombstone,

    /// <summary>Copy: a value that has voted for a renewal since the restart is not deleted, replaced or
    /// renamed.</summary>
    PinnedValueStays,

    /// <summary>Placeholder: it blocks a key whose suspects cannot be copied.</summary>
    Placeholder,

    /// <summary>Placeholder: it is also written if a tombstone has refused the copy.</summary>
    PlaceholderDespiteTombstone,

    /// <summary>Placeholder: it lasts at least as long as the value that it replaces.</summary>
    PlaceholderOutlastsTarget,

    /// <summary>Placeholder: it is pinned if the value that it replaces was.</summary>
    PlaceholderInheritsPin,

    /// <summary>Writes: each depends on the target as it is at the write, including its marks and its pin.</summary>
    CompareAndSet,

    /// <summary>Writes: they and the admission are refused after the target has restarted again.</summary>
    SameRun,

    /// <summary>Writes: they are refused after another copier has admitted the target.</summary>
    NoWriteAfterAdmission,

    /// <summary>Writes: they are refused after the target has been up for <c>MaxTtl</c>.</summary>
    NoWriteAfterMaxTtl,
}
