using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>Gives a shared lease one id again, after claims that reached only some masters have left it with several.
/// A claim replaces one id, so none may be able to win, and the holders would lose a lease that a majority still has.
/// </summary>
/// <remarks>The new id belongs to no process, so no former owner can write the lease. Its journal says that the holders
/// are unknown, because any of the ids may have recorded one.</remarks>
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
        var journal = JournalFor(merged, votes, left);
        await Task.WhenAll(votes.Select(vote => vote.Master.RunAsync(
            commands.Repair(key, merged, vote.State, vote.State with { Left = left }, journal),
            vote.Master.WithRoundTrips(options.NodeTimeout)).AsTask())).ConfigureAwait(false);
        return true;
    }

    /// <summary>Creates a journal with a higher version than any other, which shows a former owner that the lease has
    /// gone on. It is null if the masters have no journals.</summary>
    private static JournalReading? JournalFor(LeaseId merged, MasterAnswer[] votes, TimeSpan left)
    {
        var journals = votes.Select(static vote =>
            vote.State.HasSharedLease(out var id) ? vote.State.JournalOf(id, vote.State.Left) : null);
        if (journals.MaxBy(static each => each?.Commit.Version) is not { Commit: var latest })
        {
            return null;
        }

        var next = StoredJournal.WithoutHolders(latest with { Lease = merged, Version = latest.Version + 1 }, left);
        return new(next.Text, next.Commit.Version, Early: TimeSpan.Zero);
    }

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
