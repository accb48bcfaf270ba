namespace LockActors.Actors;

/// <summary>Makes every actor rewrite its lease after the store may have lost data, and repeats the writes that fail.
/// If one batch does not restore everything, it extends the store's grace period until it has finished.</summary>
/// <remarks>Without batches, that extension would wait behind all the writes.</remarks>
internal sealed class LeaseRestorer(ActorIndex index, FormerOwners former, IHasGracePeriod? store, TimeProvider time)
    : IDataLossListener
{
    /// <summary>All leases at once would time out, and would delay the extension of the grace period.</summary>
    public const int BatchSize = 2048;

    /// <summary>A shard that does not answer must not hold up the leases of other shards for long. This is also the
    /// shortest time between two writes of a lease.</summary>
    private static readonly TimeSpan LongestBatch = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>After this time, a missing lease is left to its next renewal.</summary>
    private static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(1);

    private int _currentRun;
    private int _finishedRun;

    /// <summary>Whether there is any actor. The actor of a free key counts too, because it repeats its last release.
    /// </summary>
    public bool HasDataToRestore => index.Count > 0 || !former.IsEmpty;

    /// <summary>Whether the leases have been rewritten since the last report of a data loss.</summary>
    public bool HasFinished => Volatile.Read(ref _finishedRun) == Volatile.Read(ref _currentRun);

    /// <summary>Starts a run in the background, which supersedes any earlier one.</summary>
    public void Start() => ThreadPool.UnsafeQueueUserWorkItem(
        run => BackgroundWork.Watch(RunAsync(run), static _ => { }), // An actor reports its faults by itself.
        Interlocked.Increment(ref _currentRun),
        preferLocal: false);

    public void Stop() => Interlocked.Increment(ref _currentRun);

    private async Task RunAsync(int run)
    {
        var giveUpAt = time.Monotonic() + RetryFor;
        IDisposable? extension = null;
        try
        {
            // An actor becomes a former owner before it leaves the index, so this order misses none.
            var actors = index.All().Concat(former.All());
            var missing = await RewriteAsync(actors, static actor => actor.Reclaim()).ConfigureAwait(false);
            while (missing.Count > 0 && time.Monotonic() < giveUpAt)
            {
                extension ??= store?.ExtendGracePeriod();
                missing = await RewriteAsync(missing, static actor => actor.RetryReclaim()).ConfigureAwait(false);
            }

            if (run == Volatile.Read(ref _currentRun))
            {
                Volatile.Write(ref _finishedRun, run);
            }
        }
        finally
        {
            extension?.Dispose();
        }

        async Task<List<LockActor>> RewriteAsync(IEnumerable<LockActor> actors, Action<LockActor> rewrite)
        {
            var missing = new List<LockActor>();
            foreach (var batch in actors.Chunk(BatchSize).TakeWhile(_ => run == Volatile.Read(ref _currentRun)))
            {
                extension ??= batch.Length == BatchSize ? store?.ExtendGracePeriod() : null;
                Array.ForEach(batch, rewrite);
                var until = time.Monotonic() + LongestBatch;
                while (Array.Exists(batch, static actor => actor.MayHaveLostLease) && time.Monotonic() < until)
                {
                    await Task.Delay(PollInterval, time).ConfigureAwait(false);
                }

                missing.AddRange(batch.Where(static actor => actor.MayHaveLostLease));
            }

            return missing;
        }
    }
}
