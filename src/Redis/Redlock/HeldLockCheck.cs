namespace LockActors.Redis.Redlock;

/// <summary>Compares the locks on all masters of a quorum, to find any that the restart of one master would lose or
/// block. It changes nothing.</summary>
/// <remarks>Masters disagree for a moment in every round. So a difference counts only if several reads in a row find
/// it for the same lease, and steady traffic passes.</remarks>
internal sealed class HeldLockCheck(PlainLockReader[] masters, RedisLeaseOptions options, TimeProvider time)
{
    private const int BatchSize = 256;
    private const int Reads = 5;

    /// <summary>The reads together outlast the repair of a split vote.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>A copy that expires this much earlier than another has missed a renewal.</summary>
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromSeconds(2);

    private int Majority => RedlockQuorum.MajorityOf(masters.Length);

    /// <summary>Lists the reasons against a restart: each kind once for each master, with one lock as its example.
    /// </summary>
    /// <param name="scans">The keys of each master.</param>
    public async Task<IReadOnlyList<string>> FindReasonsAsync(IReadOnlyList<List<LockKey>> scans)
    {
        var keys = await FindLocksAsync(scans).ConfigureAwait(false);
        var differences = await ReadAsync(keys).ConfigureAwait(false);
        for (var read = 1; read < Reads && differences.Count > 0; read++)
        {
            await Task.Delay(ReadInterval, time).ConfigureAwait(false);
            var again = await ReadAsync(differences.Select(static one => one.Key).Distinct()).ConfigureAwait(false);

            // A failed read neither confirms nor rules out a difference.
            var unread = differences.Concat(again).Where(static one => one.Value is null)
                .Select(static one => one.Key).ToHashSet();
            again.RemoveWhere(one => !differences.Contains(one) && !unread.Contains(one.Key));
            differences = again;
        }

        return
        [
            .. differences.OrderBy(static one => one.Key.Value, StringComparer.Ordinal)
                .DistinctBy(static one => one.Reason).Select(static one => $"{one.Reason}, such as '{one.Key}'"),
        ];
    }

    /// <summary>Leaves out an application's data: keys on a minority that have no fence record.</summary>
    private async Task<HashSet<LockKey>> FindLocksAsync(IReadOnlyList<List<LockKey>> scans)
    {
        var locks = scans.SelectMany(static keys => keys).CountBy(static key => key)
            .Where(count => count.Value >= Majority).Select(static count => count.Key).ToHashSet();
        foreach (var (master, keys) in masters.Zip(scans))
        {
            foreach (var batch in keys.FindAll(key => !locks.Contains(key)).Chunk(BatchSize))
            {
                var states = await Task.WhenAll(batch.Select(master.ReadFenceAsync)).ConfigureAwait(false);
                locks.UnionWith(batch.Where((_, at) => states[at] is not { Fence: "" }));
                if (states.Contains(null))
                {
                    // The comparison tells whether the master is silent.
                    locks.UnionWith(keys);
                    break;
                }
            }
        }

        return locks;
    }

    private async Task<HashSet<Difference>> ReadAsync(IEnumerable<LockKey> keys)
    {
        HashSet<Difference> differences = [];
        foreach (var batch in keys.Chunk(BatchSize))
        {
            var found = await Task.WhenAll(batch.Select(ReadAsync)).ConfigureAwait(false);
            differences.UnionWith(found.SelectMany(static each => each));
        }

        return differences;
    }

    private async Task<IEnumerable<Difference>> ReadAsync(LockKey key)
    {
        var states = await Task.WhenAll(masters.Select(master => master.ReadAsync(key))).ConfigureAwait(false);
        return Array.IndexOf(states, null) is >= 0 and var silent
            ? [new(key, null, $"{masters[silent].Name} does not answer for some locks")]
            : Compare(key, [.. states.OfType<MasterState>()]);
    }

    private IEnumerable<Difference> Compare(LockKey key, MasterState[] states)
    {
        // The leases of an application that locks on one of the masters have no fence record on another.
        var isUsedByQuorum = states.Count(static state => FenceRecord.IsFullRecord(state.Fence)) > 1;
        foreach (var votes in states.Where(MayBeLock).GroupBy(static state => state.Held))
        {
            var isHeld = votes.Count() >= Majority;
            var least = votes.Select(static vote => vote.Left).OrderDescending().Take(Majority).Last()
                - ExpiryTolerance;
            var isCurrent = Array.ConvertAll(states, state => state.Held == votes.Key && state.Left >= least);
            var hasSpareVote = isCurrent.Count(static each => each) > Majority;
            var lacking = votes.Any(static vote => vote.IsLease)
                ? "the current leases of held locks"
                : "keys of another program that look like held locks";
            foreach (var (at, state) in states.Index())
            {
                if (isHeld && !hasSpareVote && !isCurrent[at])
                {
                    yield return new(key, votes.Key, $"{masters[at].Name} lacks {lacking}");
                }
                else if (!isHeld && isUsedByQuorum && state.Held == votes.Key && state.IsLease)
                {
                    yield return new(key, votes.Key, $"{masters[at].Name} still has leases that a majority lacks");
                }
            }
        }
    }

    /// <summary>A third-party client's lock is a string that expires within <c>MaxTtl</c>.</summary>
    private bool MayBeLock(MasterState state) =>
        state.IsLease || (state.Held.Length > 0 && state.LeftOrForever <= options.MaxTtl);

    /// <param name="Value">The value on which the masters disagree; null if one did not answer.</param>
    private readonly record struct Difference(LockKey Key, string? Value, string Reason);
}
