namespace LockActors;

/// <summary>Work that no caller waits for. Its failure is reported and never ends the process.</summary>
internal static class BackgroundWork
{
    /// <summary>Begins some work on this thread and watches it to its end.</summary>
    /// <param name="work">Begins the work.</param>
    /// <param name="onFailure">Told of a failure, whether it came at once or later.</param>
    public static void Run(Func<Task> work, Action<Exception> onFailure)
    {
        try
        {
            Watch(work(), onFailure);
        }
        catch (Exception error)
        {
            Report(error, onFailure);
        }
    }

    /// <summary>Begins what outlives the call that needed it first, such as a connection, a timer or a loop: it belongs
    /// to no request, neither to its trace nor to its logging scope.</summary>
    /// <param name="begin">Begins it.</param>
    /// <returns>What that returned.</returns>
    public static T Detach<T>(Func<T> begin)
    {
        if (ExecutionContext.IsFlowSuppressed())
        {
            return begin();
        }

        using (ExecutionContext.SuppressFlow())
        {
            return begin();
        }
    }

    /// <summary>Watches work that has begun.</summary>
    /// <param name="work">The work.</param>
    /// <param name="onFailure">Told of its failure.</param>
    public static void Watch(Task work, Action<Exception> onFailure)
    {
        if (work.IsCompletedSuccessfully)
        {
            return;
        }

        _ = work.ContinueWith(
            static (failed, state) => Report(failed.Exception!.InnerException!, (Action<Exception>)state!),
            onFailure,
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>Calls back from a timer or a thread of the pool, where an exception would end the process.</summary>
    /// <param name="callback">The callback.</param>
    /// <param name="onFailure">Told of its failure.</param>
    public static void Guard(Action callback, Action<Exception> onFailure)
    {
        try
        {
            callback();
        }
        catch (Exception error)
        {
            Report(error, onFailure);
        }
    }

    /// <summary>Reports a failure where nothing may throw.</summary>
    public static void Report(Exception error, Action<Exception> onFailure)
    {
        try
        {
            onFailure(error);
        }
        catch (Exception)
        {
            // A log that fails has no other place to tell of it.
        }
    }

    /// <summary>Lets the work go first that waits for a thread of the pool. A forced yield would go on at once on this
    /// thread, before it.</summary>
    public static Task YieldAsync() => Task.Factory.StartNew(
        static () => { }, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
}
