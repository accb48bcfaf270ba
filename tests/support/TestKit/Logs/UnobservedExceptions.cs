using System.Collections.Concurrent;

namespace LockActors.TestKit;

/// <summary>Records <see cref="TaskScheduler.UnobservedTaskException"/>. Applications log that event as an error, so
/// a call whose outcome its caller has handled must not raise it.</summary>
/// <remarks>The event is process-wide. A test must look only for its own exceptions, and must not run in parallel.
/// </remarks>
public sealed class UnobservedExceptions : IDisposable
{
    private readonly ConcurrentQueue<Exception> _raised = new();

    public UnobservedExceptions() => TaskScheduler.UnobservedTaskException += OnRaised;

    /// <summary>Finalizes the unreachable tasks, and returns all unobserved exceptions so far.</summary>
    public IReadOnlyList<Exception> Collect()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return [.. _raised];
    }

    public void Dispose() => TaskScheduler.UnobservedTaskException -= OnRaised;

    private void OnRaised(object? sender, UnobservedTaskExceptionEventArgs raised)
    {
        foreach (var error in raised.Exception.Flatten().InnerExceptions)
        {
            _raised.Enqueue(error);
        }
    }
}
