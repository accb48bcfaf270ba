using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>Gives a shared lease one id again, after claims that reached only some masters have left it with several.
/// A claim replaces one id, so none may be able to win, and the holders would lose a lease that a majority still has.
/// </summary>
/// <remarks>The new id belongs to no process, so no former owner can write the lease. Its journal has the
/// <see cref="AgreedHolders"/>. Without them, it says that the holders are unknown, because any of the ids may have
/// recorded one.</remarks>
internal sealed class SplitLeaseMerger(RedisMaster[] masters, RedisCommands commands, RedisLeaseOptions options)
{
    private int Majority => RedlockQuorum.MajorityOf(masters.Length);

    /// <param name="answered">The masters that have just answered a read, with their states.</param>
    /// <returns>Whether a write was sent, so that the lock must be read again.</returns>
    public async Task<bool> TryMergeAsync(LockKey key, LeaseId lease, MasterAnswer[] answered)
    {
        var votes = Array.FindAll(answered, each => each.Master.Guard is QuorumGuard { Status: VoterStatus.Voter }
            && each.State.IsLease && each.State.HasSharedLease(out var id) && id.IsSameGroup(lease));
        if (votes.Length < Majority)
        {
            return false;
        }

        // Any master may be the only one here that has the latest renewal.
        var left = votes.Max(static vote => vote.State.Left);
        var merged = ChooseId(lease, Array.ConvertAll(answered, static each => each.State));
        var writes = PlanWrites(merged, votes, left).Select(write => write.Vote.Master.RunAsync(
            commands.Repair(key, merged, write.Vote.State, write.Vote.State with { Left = left }, write.Journal),
            write.Vote.Master.WithRoundTrips(options.NodeTimeout)).AsTask());
        await Task.WhenAll(writes).ConfigureAwait(false);
        return true;
    }

    /// <summary>Chooses the masters to write, and the journal of each. That has a higher version than any other, which
    /// shows a former owner that the lease has gone on. It is null if the masters have no journals.</summary>
    private IEnumerable<(MasterAnswer Vote, JournalReading? Journal)> PlanWrites(
        LeaseId merged, MasterAnswer[] votes, TimeSpan left)
    {
        if (votes.Select(CommitOf).MaxBy(static commit => commit?.Version) is not { } latest)
        {
            return votes.Select(static vote => (vote, (JournalReading?)null));
        }

        var next = latest with { Lease = merged, Version = latest.Version + 1 };
        if (AgreedHolders.Find(votes, Majority) is not { } agreed)
        {
            var unknown = new JournalReading(StoredJournal.WithoutHolders(next, left).Text, next.Version, default);
            return votes.Select(vote => (vote, (JournalReading?)unknown));
        }

        // A write that admits a holder may be under way, and gain a majority. So no master may lose a record: the other
        // masters are left alone, and each of these refuses the journal if it has a later version than it has reported.
        var text = agreed.ToJournal(merged, next.Version, left);
        return agreed.Votes.Select(vote => (vote, (JournalReading?)new(text, CommitOf(vote)!.Value.Version, default)));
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
