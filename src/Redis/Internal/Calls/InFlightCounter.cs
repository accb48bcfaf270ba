namespace LockActors.Redis;

/// <summary>Counts work that is under way, so that what ends can wait for it.</summary>
internal sealed class InFlightCounter
{
    private int _count;
    private TaskCompletionSource? _idle;

    public int Count => Volatile.Read(ref _count);

    public void Begin() => Interlocked.Increment(ref _count);

    public void End()
    {
        if (Interlocked.Decrement(ref _count) == 0)
        {
            Volatile.Read(ref _idle)?.TrySetResult();
        }
    }

    /// <summary>Waits until nothing is under way, within a time limit. False when it passed.</summary>
    public async Task<bool> IdleAsync(TimeSpan atMost, TimeProvider time)
    {
        // First the one and then the other, as the end of the last work does it the other way round.
        var idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _idle, idle);
        if (Count == 0)
        {
            return true;
        }

        await idle.Task.WaitAsync(atMost, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return idle.Task.IsCompleted;
    }
}
