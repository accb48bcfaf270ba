namespace LockActors.Redis.Redlock;

/// <summary>Gives one master (the target) the state of a lock that a majority has. It writes only a lease that this
/// process has granted or renewed, and removes only an earlier lease, or one that this process has written.</summary>
/// <param name="others">The other masters of the quorum.</param>
internal sealed class LockRepair(QuorumGuard target, QuorumGuard[] others, RedisCommands commands, TimeSpan timeout)
{
    private int Majority => RedlockQuorum.MajorityOf(others.Length + 1);

    public Task<RepairOutcome> RunAsync(MissedChanges missed) => RunAsync(missed, hasRemoved: false);

    /// <param name="hasRemoved">Whether this attempt has just removed a lease that had ended.</param>
    private async Task<RepairOutcome> RunAsync(MissedChanges missed, bool hasRemoved)
    {
        // A restarted master gets its leases from renewals, or by catching up.
        var needsLease = !missed.Lease.IsNone && target.Status is VoterStatus.Voter or VoterStatus.Unknown;
        if (!needsLease && missed.Superseded.Count == 0)
        {
            return RepairOutcome.Complete;
        }

        // The target is read first. A write then fails if a grant has reached it since the majority was read.
        var load = commands.Load(missed.Key);
        if (await target.Master.LoadAsync(load, timeout).ConfigureAwait(false) is not { } seen)
        {
            return RepairOutcome.Unreachable;
        }

        var superseded = missed.Superseded.FirstOrDefault(lease => lease.Reveal() == seen.Held);
        if (!needsLease && superseded.IsNone)
        {
            return RepairOutcome.Complete;
        }

        var started = target.Master.Now;
        var readings = await Task.WhenAll(others.Select(other => ReadVoterAsync(other, load))).ConfigureAwait(false);
        if (target.Master.Now - started > RedlockQuorum.LongestUncheckedRound)
        {
            // A master may have restarted and caught up since it was read.
            return RepairOutcome.Incomplete;
        }

        MasterState[] states = [.. readings.OfType<MasterState>()];
        var wanted = needsLease ? missed.Lease : superseded;
        var votes = Array.FindAll(states, state => state.Held == wanted.Reveal() && state.IsLease);
        var ended = superseded.IsNone ? EarlierLeaseOf(seen, votes) : superseded;
        if (!ended.IsNone && RemovalOf(ended, missed, seen, states) is { } removal)
        {
            await target.Master.RunAsync(removal, timeout).ConfigureAwait(false);
            return hasRemoved
                ? RepairOutcome.Incomplete
                : await RunAsync(missed, hasRemoved: true).ConfigureAwait(false);
        }

        if (votes.Length < Majority)
        {
            return IsMissingOnMajority(wanted, states) ? RepairOutcome.Complete : RepairOutcome.Incomplete;
        }

        return needsLease
            ? await CopyAsync(missed, seen, isSuperseded: !superseded.IsNone, votes).ConfigureAwait(false)
            : RepairOutcome.Complete;
    }

    /// <returns>Null if the master does not answer, or may have lost leases in a restart.</returns>
    private async Task<MasterState?> ReadVoterAsync(QuorumGuard other, LeaseCommand load)
    {
        if (await other.GetStatusAsync(timeout).ConfigureAwait(false) != VoterStatus.Voter)
        {
            return null;
        }

        var state = await other.Master.LoadAsync(load, timeout).ConfigureAwait(false);
        return other.Status == VoterStatus.Voter ? state : null;
    }

    /// <summary>The target's lease if a majority has a later one, or none. It has ended, but the process that missed
    /// its removal here may have exited.</summary>
    private LeaseId EarlierLeaseOf(MasterState seen, MasterState[] votes) =>
        votes.Length >= Majority && seen.IsLease && seen.Counter < FenceRecord.FirstTokenOf(votes[0].Fence)
        && LeaseId.TryParse(seen.Held, out var earlier)
            ? earlier
            : default;

    /// <summary>The command that removes a lease from the target, or null if the lease may still be held.</summary>
    private LeaseCommand? RemovalOf(LeaseId lease, MissedChanges missed, MasterState seen, MasterState[] states)
    {
        if (IsMissingOnMajority(lease, states))
        {
            // This fails if the lease has been extended or written again since it was read.
            return commands.Remove(missed.Key, lease, seen.Left, seen.Counter.Value);
        }

        // Too few masters can vote, so the lock is blocked. The missed command keeps its own conditions, and is as safe
        // as if it had arrived late.
        return Array.Exists(states, state => state.HasUnderAnyId(lease)) ? null : missed.RemovalOf(lease);
    }

    /// <summary>A placeholder may stand for the lease.</summary>
    private bool IsMissingOnMajority(LeaseId lease, MasterState[] states) =>
        states.Count(state => !state.HasUnderAnyId(lease) && state.Held != LockReading.Placeholder) >= Majority;

    private async Task<RepairOutcome> CopyAsync(
        MissedChanges missed, MasterState seen, bool isSuperseded, MasterState[] votes)
    {
        var lease = missed.Lease;
        var latest = votes.MaxBy(static vote => vote.Counter);
        var journals = Array.ConvertAll(votes, vote => vote.CopyJournalOf(lease));
        var isPlainCopy = seen.Held.Length == 0 || seen.Held == latest.Held || isSuperseded;
        var mayWrite = isPlainCopy ? MayReplaceFence(seen, latest) : HasLostClaim(seen, lease, journals);

        // The target may have a hold that is still on its way to the master whose journal differs.
        var areHoldsInDoubt = !lease.IsOfGroup && journals.DistinctBy(static one => one?.Version).Count() > 1;
        if (!mayWrite || areHoldsInDoubt)
        {
            return RepairOutcome.Incomplete;
        }

        var left = RedlockReader.TimeLeftOf(votes, Majority);
        var journal = JournalReading.Merge(journals);
        var copy = commands.Repair(missed.Key, lease, seen, latest with { Left = left }, journal);
        var reply = await target.Master.RunAsync(copy, timeout).ConfigureAwait(false);
        return reply.Answer == MasterResultCode.Done ? RepairOutcome.Complete : RepairOutcome.Incomplete;
    }

    /// <summary>Whether the target has a shared lease under the id of another claim, which can no longer win. A claim
    /// depends on an earlier version of the journal than its own, and the majority has passed that. Its tokens were
    /// never granted.</summary>
    /// <param name="journals">Those of the majority. They must be alike, because the script compares only one version.
    /// </param>
    private static bool HasLostClaim(MasterState seen, LeaseId lease, JournalReading?[] journals) =>
        seen.HasSharedLease(out var claim) && lease.IsSameGroup(claim) && seen.CopyJournalOf(claim) is { } claimed
        && journals.Select(static one => one?.Version).Distinct().ToArray() is [{ } version]
        && version >= claimed.Version;

    /// <summary>Whether the target's fence record may be replaced with the majority's.</summary>
    private static bool MayReplaceFence(MasterState seen, MasterState majority) => seen switch
    {
        { Held.Length: > 0 } => seen.Counter <= majority.Counter,

        // A revoke of the lease has reached the target first if the counter is above its first token.
        _ when FenceRecord.IsBareCounter(seen.Fence) => seen.Counter < FenceRecord.FirstTokenOf(majority.Fence),

        // A release leaves the lease's own record. Any other higher token is that of a rival's withdrawn vote,
        // because the majority still has the earlier lease.
        _ when FenceRecord.IsFullRecord(seen.Fence) => !FenceRecord.Describes(seen.Fence, majority.Held),
        _ => FenceRecord.FirstTokenOf(seen.Fence) != FenceRecord.FirstTokenOf(majority.Fence),
    };
}
