namespace LockActors.Client;

/// <summary>Raises the thread pool's minimum by one while a synchronous call blocks a pool thread. Otherwise the pool
/// adds only about four threads a second, and gives each to the oldest queued work: the next blocking call, not the
/// reply that would unblock the first.</summary>
internal readonly struct ThreadPoolBoost : IDisposable
{
    private static readonly Lock Gate = new();

    private static int _added;
    private static int _minimum;

    private readonly bool _isAdded;

    private ThreadPoolBoost(bool isAdded) => _isAdded = isAdded;

    public static ThreadPoolBoost Unless(bool isCompleted) =>
        new(!isCompleted && Thread.CurrentThread.IsThreadPoolThread && TryChange(1));

    public void Dispose()
    {
        if (_isAdded)
        {
            TryChange(-1);
        }
    }

    private static bool TryChange(int by)
    {
        lock (Gate)
        {
            ThreadPool.GetMinThreads(out var minimum, out var forCompletions);
            if (minimum != _minimum)
            {
                // The application has changed the minimum in the meantime; never go below its value.
                _added = 0;
            }

            if (_added + by < 0 || !ThreadPool.SetMinThreads(minimum + by, forCompletions))
            {
                return false;
            }

            _added += by;
            _minimum = minimum + by;
            return true;
        }
    }
}
