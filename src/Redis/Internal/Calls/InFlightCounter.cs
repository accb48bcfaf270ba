namespace LockActors.Redis;

/// <summary>Counts operations in flight, so that a shutdown can wait for them.</summary>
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

    /// <summary>Waits until nothing is in flight.</summary>
    /// <returns>False after the timeout.</returns>
    public async Task<bool> IdleAsync(TimeSpan atMost, TimeProvider time)
    {
        // Publish the task before reading the count. End does it in the opposite order, so one sees the other.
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
