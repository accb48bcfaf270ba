namespace LockActors.Actors;

/// <summary>Makes the actors of held locks read the store again, after standbys have served their keys. Each would do
/// so at its next call, but until then the dashboard and the metrics would show released locks as held.</summary>
internal sealed class LeaseRefresher(ActorIndex index, TimeProvider time)
{
    /// <summary>How many actors load at a time. So few do not delay renewals.</summary>
    private const int BatchSize = 128;

    private int _currentRun;

    /// <summary>Starts a run in the background, which supersedes any earlier one.</summary>
    public void StartAfter(TimeSpan delay)
    {
        var run = Interlocked.Increment(ref _currentRun);

        // An actor reports its faults by itself.
        BackgroundWork.Watch(BackgroundWork.Detach(() => RunAsync(run, delay)), static _ => { });
    }

    public void Stop() => Interlocked.Increment(ref _currentRun);

    private async Task RunAsync(int run, TimeSpan delay)
    {
        await Task.Delay(delay, time).ConfigureAwait(false);
        var held = index.All().TakeWhile(_ => run == Volatile.Read(ref _currentRun))
            .Where(static actor => actor.Tally().Held);
        foreach (var batch in held.Chunk(BatchSize))
        {
            await Task.WhenAll(batch.Select(static actor => actor.ReadStoreAsync(new()).AsTask()))
                .ConfigureAwait(false);
        }
    }
}
