using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>Reads the state of a lock from the masters of a quorum, and combines their replies.</summary>
internal sealed class RedlockReader(
    RedisMaster[] masters, RedisCommands commands, RedisLeaseOptions options, TimeProvider time)
{
    /// <summary>How often the masters are read while a lease has a majority only if silent masters have it
    /// too.</summary>
    private const int MaxReads = 6;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(10);

    private readonly SplitLeaseMerger _merger = new(masters, commands, options);

    private int Majority => RedlockQuorum.MajorityOf(masters.Length);

    /// <summary>Reads the lock from the masters. The votes of a failed round disappear quickly and a lease does not, so
    /// an ambiguous result is read again for a third of a second. A shared lease is then merged if none of its ids
    /// can have a majority of the voters.</summary>
    public async ValueTask<StoredState> LoadAsync(LockKey key)
    {
        var load = commands.Load(key);
        var pause = FirstPause;
        var wasSplit = false;
        for (var reads = 1; ; reads++)
        {
            var answers = await AskAllAsync(load).ConfigureAwait(false);
            var states = Array.ConvertAll(answers, static answer => answer.State);
            var state = Judge(states, masters.Length);
            var isSplit = state.Lease is { Lease: var id } && _merger.IsSplit(id, answers);
            if (state.Lease is not { } lease || (!isSplit && VotesFor(lease.Lease, states) >= Majority))
            {
                return state;
            }

            wasSplit |= isSplit;
            if (reads < MaxReads)
            {
                await Task.Delay(pause, time).ConfigureAwait(false);
                pause *= 2;
                continue;
            }

            // A merge can make holders unknown, so it is not made while a silent master may complete an id's majority.
            if (reads > MaxReads || !isSplit
                || !await _merger.TryMergeAsync(key, lease.Lease, answers).ConfigureAwait(false))
            {
                // A guess could report a valid lock as lost, and no grant or renewal can win meanwhile.
                return CountPossibleLeases(states) > 1 || (wasSplit && states.Length < masters.Length)
                    ? StoredState.Unanswered("the masters that answer have different leases")
                    : state;
            }
        }
    }

    /// <summary>Reads the masters, and waits for a majority but not for a slow minority. The first call also connects,
    /// so it has the longer command timeout.</summary>
    private async Task<MasterAnswer[]> AskAllAsync(LeaseCommand load)
    {
        var asked = masters.Select(master => master.LoadAsync(load, master.TimeFor(options.CommandTimeout)).AsTask())
            .ToList();
        var all = Task.WhenAll(asked);
        var patience = masters.Max(master => master.WithRoundTrips(options.NodeTimeout));
        await Task.WhenAny(all, Task.Delay(patience, time)).ConfigureAwait(false);
        while (!all.IsCompleted && Answers().Length < Majority)
        {
            // Every task may be complete a moment before their combined task is.
            await Task.WhenAny(asked.Where(static task => !task.IsCompleted).Append<Task>(all)).ConfigureAwait(false);
        }

        return Answers();

        MasterAnswer[] Answers() =>
        [
            .. masters.Zip(asked).Where(static each => each.Second is { IsCompletedSuccessfully: true, Result: { } })
                .Select(static each => new MasterAnswer(each.First, each.Second.Result!.Value)),
        ];
    }

    private static int VotesFor(LeaseId lease, MasterState[] states) =>
        states.Count(state => state.Held == lease.Reveal());

    /// <summary>Counts the lease ids that have a majority if the silent masters have them too.</summary>
    private int CountPossibleLeases(MasterState[] states) => states.Where(static state => state.IsLease)
        .CountBy(static state => state.Held)
        .Count(votes => votes.Value + masters.Length - states.Length >= Majority);

    /// <summary>How much longer a third-party client holds the key on a majority of the masters.</summary>
    public async ValueTask<TimeSpan?> LookOutsideAsync(LockKey key)
    {
        var load = commands.Load(key);
        var states = await Task.WhenAll(
            masters.Select(master => master.LoadAsync(load, options.NodeTimeout).AsTask())).ConfigureAwait(false);
        return MasterState.ThirdPartyLeftOn(states.OfType<MasterState>(), Majority);
    }

    /// <inheritdoc cref="IHasQuorum.FindOnMastersAsync"/>
    public Task<bool?[]> FindOnMastersAsync(LockKey key, LeaseId lease)
    {
        var load = commands.Load(key);
        return Task.WhenAll(masters.Select(async master =>
            await master.LoadAsync(load, master.TimeFor(options.CommandTimeout)).ConfigureAwait(false) is { } state
                ? state.Held == lease.Reveal()
                : (bool?)null));
    }

    /// <summary>Combines the masters' states. A lease that cannot have a majority was never granted, or is being
    /// removed. One that may have a majority, counting silent masters, is restored, and its next extension
    /// decides.</summary>
    public static StoredState Judge(IReadOnlyList<MasterState> states, int masterCount)
    {
        var majority = RedlockQuorum.MajorityOf(masterCount);
        if (states.Count < majority)
        {
            return StoredState.Unknown;
        }

        var fence = states.Max(state => FenceRecord.TokenOf(state.Fence));
        var lease = states.Where(state => state.Held.Length > 0)
            .GroupBy(state => state.Held)
            .Select(same => (Votes: same.ToArray(), UnderAnyId: CountUnderAnyId(same.First(), states)))
            .Where(value => value.UnderAnyId + masterCount - states.Count >= majority)
            .OrderByDescending(value => value.Votes.Length)
            .Select(value => Restore(value.Votes, value.UnderAnyId, majority))
            .FirstOrDefault(static restored => restored is not null);
        return new StoredState(IsKnown: true, lease, fence);
    }

    /// <summary>The remaining time of a lease, which has a majority until the shortest of its longest votes expires.
    /// A shared lease lasts at least as long as its latest journal says. The age of that journal is computed from this
    /// time, so the time of a master that has missed the write would make valid holders look expired.</summary>
    /// <param name="votes">The masters that have the lease under one id.</param>
    public static TimeSpan TimeLeftOf(MasterState[] votes, int majority)
    {
        var left = votes.Select(static vote => vote.Left).OrderDescending().Take(majority).Last();
        if (!votes[0].HasSharedLease(out var id))
        {
            return left;
        }

        var latest = votes.Max(vote => vote.JournalOf(id, vote.Left)?.Commit is { } commit
            ? (commit.Version, Left: vote.Left < commit.Ttl ? vote.Left : commit.Ttl)
            : default);
        return latest.Left > left ? latest.Left : left;
    }

    /// <summary>Counts the masters that have a master's value. A claim or an upgrade of a shared lease may have reached
    /// only some masters, so its other ids count too.</summary>
    private static int CountUnderAnyId(MasterState vote, IReadOnlyList<MasterState> states)
    {
        if (!vote.HasSharedLease(out var lease))
        {
            return states.Count(state => state.Held == vote.Held);
        }

        // A later token on another master may be that of the upgrade, which then had a majority and has ended.
        var token = FenceRecord.FirstTokenOf(vote.Fence);
        var countsUpgrade = states.All(state => state.HasUnderAnyId(lease) || state.Counter <= token);
        return states.Count(state => state.HasUnderAnyId(lease) && (countsUpgrade || state.HasSharedLease(out _)));
    }

    /// <param name="votes">The masters that have the lease under one id.</param>
    /// <param name="underAnyId">How many masters have the lease under any id.</param>
    private static RestoredLease? Restore(MasterState[] votes, int underAnyId, int majority)
    {
        var left = TimeLeftOf(votes, majority);
        var leases = votes
            .Select(vote => FenceRecord.LeaseOf(vote.Fence, vote.Held, left))
            .OfType<RestoredLease>()
            .ToArray();
        if (leases.MaxBy(static lease => lease.Lease.IsOfGroup ? 0 : lease.TokenBlock) is not { } found)
        {
            return null;
        }

        // The fence record of a shared lease may still have its previous id.
        var id = LeaseId.TryParse(votes[0].Held, out var held) ? held : found.Lease;

        // A master that has a repeated write of a scope's lease refuses every extension with the earlier token.
        var isOfScope = !found.Lease.IsOfGroup && !found.ReentrancyScope.IsNone;

        // Any two majorities share a master, so the latest journal has every write that a holder was told of.
        var journals = votes.Select(vote => vote.JournalOf(id, vote.Left)).OfType<StoredJournal>()
            .OrderBy(static journal => journal.Commit.Version).ToArray();

        // If no id is known to have a majority, the journal under another one may list further holders.
        var mayLackHolders = votes.Length < majority && votes.Length < underAnyId;
        return found with
        {
            Lease = id,
            Token = isOfScope ? leases.Max(static lease => lease.Token) : found.Token,
            IsReentered = leases.Any(static lease => lease.IsReentered),
            Journal = journals is not [.., var latest] ? null
                : mayLackHolders ? StoredJournal.WithoutHolders(latest.Commit, left)
                : latest with { Text = ScopeJournal.Merge([.. journals.Select(static journal => journal.Text)]) },
        };
    }
}
