namespace LockActors.Simulation;

/// <summary>Runs the events of a simulation on the one thread of the pool, each when the pool has nothing else to do:
/// then all that the event before it set going has come to rest, and time may pass.</summary>
internal sealed class QuietPool : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Func<bool> _next;

    private QuietPool(Func<bool> next) => _next = next;

    /// <summary>Leaves this process a pool of one thread. For a process that does nothing else.</summary>
    public static void Narrow() =>
        Assert.True(ThreadPool.SetMinThreads(1, 1) && ThreadPool.SetMaxThreads(1, 1), "the pool keeps its threads");

    /// <summary>Runs events until there is no next one.</summary>
    /// <param name="next">Runs one event; false when none was left.</param>
    public static Task RunAsync(Func<bool> next)
    {
        var pool = new QuietPool(next);
        ThreadPool.UnsafeQueueUserWorkItem(pool, preferLocal: false);
        return pool._end.Task;
    }

    public void Execute()
    {
        try
        {
            if (ThreadPool.PendingWorkItemCount == 0 && !_next())
            {
                _end.SetResult();
                return;
            }

            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
        catch (Exception error)
        {
            _end.SetException(error);
        }
    }
}
