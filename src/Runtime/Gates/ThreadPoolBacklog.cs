namespace LockActors;

/// <summary>Detects that this process has more work than its processors can do.</summary>
internal static class ThreadPoolBacklog
{
    /// <summary>A thread pool that keeps up rarely has more work items queued than this.</summary>
    private static readonly int Harmless = 4 * Environment.ProcessorCount;

    /// <summary>Returns the probe for a clock. A simulated clock does not run while work is queued, so a backlog delays
    /// nothing by that clock.</summary>
    public static Func<bool> CreateBacklogCheck(TimeProvider time) => time.IsRunning()
        ? static () => ThreadPool.PendingWorkItemCount > Harmless
        : static () => false;
}
