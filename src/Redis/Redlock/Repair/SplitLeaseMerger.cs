using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>Gives a shared lease one id again, after claims that reached only some masters have left it with several.
/// A claim replaces one id, so none may be able to win, and the holders would lose a lease that a majority still has.
/// </summary>
/// <remarks>The new id belongs to no process, so no former owner can write the lease. Its journal has the
/// <see cref="MergedHolders"/>. Without them, it says that the holders are unknown, because any of the ids may have
/// recorded one.</remarks>
internal sealed class SplitLeaseMerger(RedisMaster[] masters, RedisCommands commands, RedisLeaseOptions options)
{
    private int Majority => RedlockQuorum.MajorityOf(masters.Length);

    /// <summary>Whether a majority of the voters has a shared lease, but no id can have a majority without a restarted
    /// master. That master's vote admits no holder, and keeps no other id from blocking the lock after the release.
    /// </summary>
    /// <param name="answered">The masters that have just answered a read, with their states.</param>
    public bool IsSplit(LeaseId lease, MasterAnswer[] answered) =>
        VotesFor(lease, answered).Length >= Majority
        && answered.Where(static each => each.State.IsLease && StatusOf(each) != VoterStatus.Young)
            .CountBy(static each => each.State.Held)
            .All(votes => votes.Value + masters.Length - answered.Length < Majority);

    /// <param name="answered">The masters that have just answered a read, with their states.</param>
    /// <returns>Whether a write was sent, so that the lock must be read again.</returns>
    public async Task<bool> TryMergeAsync(LockKey key, LeaseId lease, MasterAnswer[] answered)
    {
        var votes = VotesFor(lease, answered);
        if (votes.Length < Majority)
        {
            return false;
        }

        // Any master may be the only one here that has the latest renewal.
        var left = votes.Max(static vote => vote.State.Left);
        var merged = ChooseId(lease, Array.ConvertAll(answered, static each => each.State));
        var (targets, journal) = PlanJournal(merged, votes, left);
        await Task.WhenAll(targets.Select(WriteAsync)).ConfigureAwait(false);
        return true;

        // A write that admits or renews a holder may be gaining a majority, so no master may lose a record. It refuses
        // the journal if its own has a later version than it has reported, or than any master if it has reported none.
        Task<MasterReply> WriteAsync(MasterAnswer target)
        {
            var reported = CommitOf(target)?.Version ?? targets.Max(static each => CommitOf(each)?.Version) ?? 0;
            var replacement = journal is null ? null : new JournalReading(journal, reported, Early: TimeSpan.Zero);
            var write = commands.Repair(key, merged, target.State, target.State with { Left = left }, replacement);
            return target.Master.RunAsync(write, target.Master.WithRoundTrips(options.NodeTimeout)).AsTask();
        }
    }

    private static VoterStatus StatusOf(MasterAnswer answer) => ((QuorumGuard)answer.Master.Guard!).Status;

    /// <summary>The voters that have a shared lease under any id.</summary>
    private static MasterAnswer[] VotesFor(LeaseId lease, MasterAnswer[] answered) => Array.FindAll(
        answered,
        each => StatusOf(each) == VoterStatus.Voter && each.State.IsLease && each.State.HasSharedLease(out var id)
            && id.IsSameGroup(lease));

    /// <summary>Creates a journal with a higher version than any other, which shows a former owner that the lease has
    /// gone on. It is null if the masters have no journals.</summary>
    /// <returns>The journal, and the masters whose holders it covers.</returns>
    private (MasterAnswer[] Targets, string? Journal) PlanJournal(LeaseId merged, MasterAnswer[] votes, TimeSpan left)
    {
        if (votes.Select(CommitOf).MaxBy(static commit => commit?.Version) is not { } latest)
        {
            return (votes, null);
        }

        var next = latest with { Lease = merged, Version = latest.Version + 1 };
        return MergedHolders.Find(votes, Majority) is { } holders
            ? (holders.Votes, holders.ToJournal(merged, next.Version, left))
            : (votes, StoredJournal.WithoutHolders(next, left).Text);
    }

    private static JournalCommit? CommitOf(MasterAnswer vote) =>
        vote.State.HasSharedLease(out var id) ? vote.State.JournalOf(id, vote.State.Left)?.Commit : null;

    /// <summary>Chooses an id that no master has, and that no journal lists as an earlier one.</summary>
    private static LeaseId ChooseId(LeaseId lease, MasterState[] states)
    {
        while (true)
        {
            var id = lease.OfProcess((ushort)Random.Shared.Next());
            if (!Array.Exists(states, state => state.Mentions(id)))
            {
                return id;
            }
        }
    }
}
