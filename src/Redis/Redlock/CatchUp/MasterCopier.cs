namespace LockActors.Redis.Redlock;

/// <summary>Copies the fencing counters and leases of a quorum to a restarted master, and then lets it vote. Locks are
/// granted, renewed and released meanwhile.</summary>
/// <remarks><c>tests/Models/CatchUp</c> models the protocol, and docs/reference/SAFETY.md states its rules.</remarks>
/// <param name="target">The restarted master.</param>
internal sealed class MasterCopier(
    ICatchUpMaster target, CopySources sources, TimeProvider time, CancellationToken cancellationToken)
{
    /// <summary>How long a claim to the copy lasts without a renewal, and so how soon another process takes over.
    /// </summary>
    public static readonly TimeSpan ClaimTtl = TimeSpan.FromSeconds(3);

    /// <summary>How many keys one script handles. Other calls wait while it runs, for a millisecond or two.</summary>
    private const int BatchSize = 250;

    /// <summary>Bounds the memory of a copy.</summary>
    private const int MaxLocks = 1_000_000;

    /// <summary>How often a lock is read before it gets a placeholder.</summary>
    private const int MaxReads = 5;

    /// <summary>Long enough for a release or the cleanup of a failed round to reach every master.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan ClaimInterval = TimeSpan.FromMilliseconds(500);

    private TimeSpan _claimedAt;
    private TimeSpan _workingSince;

    /// <param name="restartSeen">A time after the target's restart, on the monotonic clock.</param>
    /// <returns>How many locks the target has a lease for, and how many a placeholder.</returns>
    /// <exception cref="CatchUpException">The target was not admitted.</exception>
    public async Task<(int Copied, int Blocked)> RunAsync(TimeSpan restartSeen)
    {
        await ClaimAsync().ConfigureAwait(false);
        _workingSince = time.Monotonic();
        var kept = await ReadKeptAsync().ConfigureAwait(false);

        // A round that has the target's lost vote must have ended, so that the sources show its result. So must any
        // round that has written a kept value, which can then be removed if no source has it.
        var since = kept.Count > 0 ? time.Monotonic() : restartSeen;
        await WaitUntilAsync(Drift.GrantorDeadline(since, RedlockQuorum.LongestUncheckedRound)).ConfigureAwait(false);

        // Counters come first, because a raised one can make the target refuse a lease that is on its way.
        await sources.ForEachAsync(ReadCountersAsync, RaiseCountersAsync).ConfigureAwait(false);
        var names = await FindLocksAsync().ConfigureAwait(false);
        List<LockCopyPlanner> locks =
            [.. names.Select(name => new LockCopyPlanner(name, sources.Majority, kept.GetValueOrDefault(name)))];
        await CopyAsync(locks).ConfigureAwait(false);
        LockWrite[] blocks = [.. locks.Select(static each => each.Block).OfType<LockWrite>()];
        foreach (var batch in blocks.Chunk(BatchSize))
        {
            await target.WriteLocksAsync(batch).ConfigureAwait(false);
            await RestAsync().ConfigureAwait(false);
        }

        await target.AdmitAsync().ConfigureAwait(false);
        return (locks.Count(static each => each.HasCopy), blocks.Length);
    }

    private static async IAsyncEnumerable<CounterReading[]> ReadCountersAsync(ICatchUpMaster source)
    {
        await foreach (var page in source.ScanCountersAsync().ConfigureAwait(false))
        {
            // An empty page is passed on too, so that a long scan is paced.
            foreach (var names in page.Chunk(BatchSize).DefaultIfEmpty([]))
            {
                yield return names.Length == 0 ? [] : await source.ReadCountersAsync(names).ConfigureAwait(false);
            }
        }
    }

    private static void RequireRoomFor(int locks)
    {
        if (locks > MaxLocks)
        {
            throw new CatchUpException($"more than {MaxLocks} locks are held");
        }
    }

    /// <summary>Reads the values that the target had from its snapshot or its append-only file, or from clients that
    /// do not know of the restart.</summary>
    private async Task<Dictionary<string, string>> ReadKeptAsync()
    {
        Dictionary<string, string> kept = [];
        await foreach (var page in target.ScanLocksAsync().ConfigureAwait(false))
        {
            foreach (var names in page.Chunk(BatchSize))
            {
                var readings = await target.ReadLocksAsync(names).ConfigureAwait(false);
                foreach (var (name, reading) in names.Zip(readings))
                {
                    if (reading is { IsFree: false, IsMarked: false })
                    {
                        kept[name] = reading.Value;
                    }
                }
            }

            RequireRoomFor(kept.Count);
            await RestAsync().ConfigureAwait(false);
        }

        return kept;
    }

    private async Task RaiseCountersAsync(CounterReading[] counters)
    {
        if (counters.Length > 0)
        {
            await target.RaiseCountersAsync(counters).ConfigureAwait(false);
        }

        await RestAsync().ConfigureAwait(false);
    }

    /// <summary>Finds the locks that have a value on a source or on the target, in a repeatable order.</summary>
    private async Task<SortedSet<string>> FindLocksAsync()
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        await sources.ForEachAsync(static source => source.ScanLocksAsync(), AddAsync).ConfigureAwait(false);
        await foreach (var page in target.ScanLocksAsync().ConfigureAwait(false))
        {
            await AddAsync(page).ConfigureAwait(false);
        }

        return names;

        Task AddAsync(string[] page)
        {
            names.UnionWith(page);
            RequireRoomFor(names.Count);
            return RestAsync();
        }
    }

    private async Task CopyAsync(List<LockCopyPlanner> locks)
    {
        var nextRead = time.Monotonic();
        for (var read = 0; read < MaxReads && locks.Exists(static each => !each.IsSettled); read++)
        {
            await WaitUntilAsync(nextRead).ConfigureAwait(false);
            foreach (var batch in locks.Where(static each => !each.IsSettled).Chunk(BatchSize))
            {
                await CopyBatchAsync(batch).ConfigureAwait(false);
                await RestAsync().ConfigureAwait(false);
            }

            nextRead = time.Monotonic() + ReadInterval;
        }
    }

    private async Task CopyBatchAsync(LockCopyPlanner[] batch)
    {
        string[] names = [.. batch.Select(static each => each.Name)];

        // The target is read first. A write then fails if a grant has reached the target since the sources were read.
        var seen = await target.ReadLocksAsync(names).ConfigureAwait(false);
        var readings = await sources.ReadLocksAsync(names).ConfigureAwait(false);
        List<(LockCopyPlanner Planner, LockWrite Write)> planned = [];
        foreach (var (at, planner) in batch.Index())
        {
            if (planner.Plan(seen[at], readings.ConvertAll(source => source[at])) is { } write)
            {
                planned.Add((planner, write));
            }
        }

        if (planned.Count > 0)
        {
            var results = await target.WriteLocksAsync(planned.ConvertAll(static each => each.Write))
                .ConfigureAwait(false);
            foreach (var ((planner, write), isDone) in planned.Zip(results))
            {
                planner.OnWritten(write, isDone);
            }
        }
    }

    /// <summary>Pauses for as long as the last step took. The copy thus leaves at least half of the time to renewals,
    /// and slows down when this process or a master is busy.</summary>
    private Task RestAsync()
    {
        var now = time.Monotonic();
        return WaitUntilAsync(now + (now - _workingSince));
    }

    /// <summary>Waits, and keeps the claim meanwhile.</summary>
    private async Task WaitUntilAsync(TimeSpan end)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (time.Monotonic() - _claimedAt >= ClaimInterval)
            {
                await ClaimAsync().ConfigureAwait(false);
            }

            _workingSince = time.Monotonic();
            if (_workingSince >= end)
            {
                return;
            }

            // A timer counts whole milliseconds.
            var left = Math.Ceiling(Math.Min((end - _workingSince).TotalMilliseconds, ClaimInterval.TotalMilliseconds));
            await Task.Delay(TimeSpan.FromMilliseconds(left), time, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task ClaimAsync()
    {
        _claimedAt = time.Monotonic();
        return target.ClaimAsync();
    }
}
