namespace LockActors.Client;

/// <summary>Runs the callbacks of a <see cref="ILockHandle.LostToken"/> on dedicated threads. On the thread pool,
/// blocking callbacks could starve the renewals of other locks.</summary>
internal static class LossCallbackDispatcher
{
    /// <summary>The maximum number of dedicated threads. Further callbacks run on the thread pool.</summary>
    private const int Most = 64;

    private static int _busy;

    /// <summary>Cancels a token source immediately, and runs its callbacks on another thread.</summary>
    /// <param name="onFailure">Called if a callback throws.</param>
    public static void Cancel(CancellationTokenSource source, Action<Exception> onFailure)
    {
        if (Interlocked.Increment(ref _busy) > Most)
        {
            Interlocked.Decrement(ref _busy);
            BackgroundWork.Run(source.CancelAsync, onFailure);
            return;
        }

        var thread = new Thread(() =>
        {
            BackgroundWork.Guard(source.Cancel, onFailure);
            Interlocked.Decrement(ref _busy);
        })
        {
            IsBackground = true,
            Name = "LockActors lost locks",
        };
        thread.Start();

        // The token must be cancelled on return, for a holder that polls it instead of registering a callback.
        SpinWait.SpinUntil(() => source.IsCancellationRequested);
    }
}
