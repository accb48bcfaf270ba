namespace LockActors;

/// <summary>Runs fire-and-forget work. A failure is reported to a callback and never crashes the process.</summary>
internal static class BackgroundWork
{
    /// <summary>Starts work on this thread and observes it until it completes.</summary>
    /// <param name="onFailure">Called if the work fails, synchronously or later.</param>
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

    /// <summary>Starts something that outlives the current call, such as a connection, timer or loop, without flowing
    /// the execution context. It therefore inherits neither the request's trace nor its logging scope.</summary>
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

    /// <summary>Observes a running task and reports its failure.</summary>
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

    /// <summary>Marks a task that its caller may stop waiting for. <c>WaitAsync</c> does not observe a failure that
    /// comes after its timeout or cancellation, which would raise
    /// <see cref="TaskScheduler.UnobservedTaskException"/>. Awaiting the task still throws.</summary>
    public static T Observed<T>(this T task)
        where T : Task
    {
        Watch(task, static _ => { });
        return task;
    }

    /// <summary>Runs a callback on a timer or thread pool thread, where an unhandled exception would crash the
    /// process.</summary>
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

    /// <summary>Reports a failure, and never throws.</summary>
    public static void Report(Exception error, Action<Exception> onFailure)
    {
        try
        {
            onFailure(error);
        }
        catch (Exception)
        {
            // If logging itself fails, there is nowhere left to report it.
        }
    }

    /// <summary>Yields to the work that is already queued on the thread pool. A forced yield would resume at once on
    /// this thread, ahead of that work.</summary>
    public static Task YieldAsync() => Task.Factory.StartNew(
        static () => { }, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
}
