namespace LockActors.Client;

/// <summary>Raises the minimum of the thread pool by one while a synchronous call blocks one of its threads. Otherwise
/// the pool makes up for about four threads a second, and gives each to what was queued first: to the next call that
/// blocks, and not to the reply that would end the first.</summary>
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
                // The application has set it meanwhile, and what it chose is never lowered.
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
