namespace LockActors.Redis.Redlock;

/// <summary>Copies the fencing counters and leases of a quorum to a restarted master, and then lets it vote. Locks are
/// granted, renewed and released meanwhile.</summary>
/// <remarks><c>tests/Models/CatchUp</c> models the protocol, and docs/internals/REDLOCK-PROTOCOL.md states its rules.
/// </remarks>
/// <param name="target">The restarted master.</param>
internal sealed class MasterCopier(
    ICatchUpMaster target, CatchUpSources sources, TimeProvider time, CancellationToken cancellationToken)
{
    /// <summary>How long a claim to the copy lasts without a renewal, and so how soon another process takes over.
    /// </summary>
    public static readonly TimeSpan ClaimTtl = TimeSpan.FromSeconds(3);

    /// <summary>How many keys one script handles. Other calls wait while it runs, for a few milliseconds.</summary>
    private const int BatchSize = 500;

    /// <summary>Bounds the memory of a copy.</summary>
    private const int MaxLocks = 1_000_000;

    /// <summary>How often a lock is read before it gets a placeholder.</summary>
    private const int MaxReads = 5;

    /// <summary>Long enough for a release or the cleanup of a failed round to reach every master.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan ClaimInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The pause after each batch, about as long as a master works on one. A busy process or master slows the
    /// copy down further, because each master has only one batch in flight.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(5);

    /// <param name="restartSeen">A time after the target's restart, on the monotonic clock.</param>
    /// <returns>How many locks the target has a lease for, and how many a placeholder.</returns>
    /// <exception cref="CatchUpException">The target was not admitted.</exception>
    public async Task<(int Copied, int Blocked)> RunAsync(TimeSpan restartSeen)
    {
        await target.ClaimAsync().ConfigureAwait(false);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var claiming = KeepClaimAsync(done.Token);
        try
        {
            return await CopyAndAdmitAsync(restartSeen).ConfigureAwait(false);
        }
        finally
        {
            done.Cancel();
            await claiming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Renews the claim while the copy waits. If that fails, so does the next write.</summary>
    private async Task KeepClaimAsync(CancellationToken done)
    {
        while (true)
        {
            await Task.Delay(ClaimInterval, time, done).ConfigureAwait(false);
            await target.ClaimAsync().ConfigureAwait(false);
        }
    }

    private async Task<(int Copied, int Blocked)> CopyAndAdmitAsync(TimeSpan restartSeen)
    {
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
        CatchUpWrite[] blocks = [.. locks.Select(static each => each.Block).OfType<CatchUpWrite>()];
        foreach (var batch in blocks.Chunk(BatchSize))
        {
            var results = await target.WriteLocksAsync(batch).ConfigureAwait(false);
            if (Array.IndexOf(results, false) is >= 0 and var refused)
            {
                throw new CatchUpException(
                    $"its key {batch[refused].Name} belongs to another program, but other masters may hold a lock "
                    + "of that name; keep other data out of the key prefix");
            }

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

    /// <summary>Reads the leases that the target had from its snapshot or its append-only file, or from clients that
    /// do not know of the restart.</summary>
    private async Task<Dictionary<string, LockReading>> ReadKeptAsync()
    {
        Dictionary<string, LockReading> kept = [];
        await foreach (var page in target.ScanLocksAsync().ConfigureAwait(false))
        {
            foreach (var names in page.Chunk(BatchSize))
            {
                var readings = await target.ReadLocksAsync(names).ConfigureAwait(false);
                foreach (var (name, found) in names.Zip(readings))
                {
                    // An earlier copy may have ended after it had raised the counters.
                    var reading = found.KeptFence.Length > 0 ? found with { Fence = found.KeptFence } : found;
                    if (reading is { IsMarked: false, IsLease: true } or { Value: LockReading.Placeholder })
                    {
                        kept[name] = reading with { Journal = null };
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
            // A full record would make the lock of another application look like one that the quorum has granted.
            var tokens = Array.ConvertAll(counters, static one => one with { Text = FenceRecord.TokensOf(one.Text) });
            await target.RaiseCountersAsync(tokens).ConfigureAwait(false);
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
            lock (names)
            {
                names.UnionWith(page);
                RequireRoomFor(names.Count);
            }

            return RestAsync();
        }
    }

    private async Task CopyAsync(List<LockCopyPlanner> locks)
    {
        for (var read = 0; read < MaxReads && locks.Exists(static each => !each.IsSettled); read++)
        {
            await Task.Delay(read == 0 ? TimeSpan.Zero : ReadInterval, time, cancellationToken).ConfigureAwait(false);
            foreach (var batch in locks.Where(static each => !each.IsSettled).Chunk(BatchSize))
            {
                await CopyBatchAsync(batch).ConfigureAwait(false);
                await RestAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task CopyBatchAsync(LockCopyPlanner[] batch)
    {
        string[] names = [.. batch.Select(static each => each.Name)];

        // The target is read first. A write then fails if a grant has reached the target since the sources were read.
        var seen = await target.ReadLocksAsync(names).ConfigureAwait(false);
        var readings = await sources.ReadLocksAsync(names).ConfigureAwait(false);
        List<(LockCopyPlanner Planner, CatchUpWrite Write)> planned = [];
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

    private Task RestAsync() => Task.Delay(Rest, time, cancellationToken);

    private async Task WaitUntilAsync(TimeSpan end)
    {
        // A timer counts whole milliseconds, and may fire a moment early.
        for (var left = end - time.Monotonic(); left > TimeSpan.Zero; left = end - time.Monotonic())
        {
            await Task.Delay(left + Rest, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
