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

    /// <summary>Votes: those of a young master do not count for an extension that admits a new holder.</summary>
    YoungMasterAdmitsNoHolder,

    /// <summary>Replacement: a spare is young, whatever its uptime.</summary>
    SpareIsYoung,

    /// <summary>Replacement: its wait for <c>MaxTtl</c> begins after the last vote of the replaced run.</summary>
    SpareAgesFromReplacement,

    /// <summary>Ownership: a copier neither deletes nor replaces a foreign value.</summary>
    CopySparesForeignValue,

    /// <summary>Ownership: nor does a write-behind.</summary>
    WriteBehindSparesForeignValue,

    /// <summary>Ownership: the copy fails if a foreign value is in the way of a placeholder.</summary>
    MissingPlaceholderFailsCopy,

    /// <summary>Repair: it writes only a lease that a majority has without the target.</summary>
    RepairNeedsMajority,

    /// <summary>Repair: each master of that majority may vote.</summary>
    RepairReadsVoters,

    /// <summary>Repair: it writes the highest fencing counter of that majority.</summary>
    RepairTakesHighestCounter,

    /// <summary>Repair: the target's value and fence record are as they were before the sources were read.</summary>
    RepairComparesAndSets,

    /// <summary>Repair: it is refused after the target has restarted.</summary>
    RepairKeepsToOneRun,

    /// <summary>Repair: it does not outlast the wait of a copier.</summary>
    WaitForRepairs,

    /// <summary>Repair: it replaces no later lease and no foreign value.</summary>
    RepairSparesOtherValues,

    /// <summary>Repair: it does not undo a rename.</summary>
    RepairKeepsNewerName,

    /// <summary>Repair: a target that has the lease keeps a longer time and a later journal.</summary>
    RepairShortensNothing,

    /// <summary>Repair: such a target also keeps a higher fencing counter.</summary>
    RepairLowersOnlyFreeKey,

    /// <summary>Repair: a free key refuses it if the fence record is that of the lease or of its revoke.</summary>
    RepairChecksFence,

    /// <summary>Repair: a tombstone refuses it.</summary>
    RepairChecksTombstone,

    /// <summary>Repair: a revoke leaves a tombstone on a voter too.</summary>
    RevokeLeavesTombstone,

    /// <summary>Repair: so does a release that does not find its lease.</summary>
    ReleaseLeavesTombstone,
}
