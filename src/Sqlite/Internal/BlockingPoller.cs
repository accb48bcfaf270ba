namespace LockActors.Sqlite;

/// <summary>Blocks a thread while it polls for another process, which sends no notification.</summary>
internal static class BlockingPoller
{
    /// <summary>The interval between two polls.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(1);

    private static readonly TimeSpan UsualLimit = TimeSpan.FromSeconds(30);

    /// <summary>Without spinning, which takes the processor from the process that is waited for.</summary>
    private static readonly ManualResetEventSlim Never = new(false, spinCount: 0);

    /// <summary>Blocks the thread for one poll interval.</summary>
    /// <remarks>A timer would be coarser, and need the thread pool.</remarks>
    public static void Pause() => Never.Wait(Interval);

    /// <exception cref="TimeoutException">The condition did not hold within 30 s.</exception>
    public static void Until(Func<bool> condition)
    {
        if (!Within(UsualLimit, condition))
        {
            throw new TimeoutException();
        }
    }

    /// <returns>Whether the condition held within the limit.</returns>
    public static bool Within(TimeSpan limit, Func<bool> condition)
    {
        var deadline = TimeProvider.System.Monotonic() + limit;
        while (true)
        {
            // The clock is read first, so that a thread that was paused past the limit still tries once more.
            var isLast = TimeProvider.System.Monotonic() > deadline;
            if (condition())
            {
                return true;
            }

            if (isLast)
            {
                return false;
            }

            Pause();
        }
    }
}
