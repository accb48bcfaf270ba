namespace LockActors.Client;

/// <summary>Runs the callbacks of a <see cref="ILockHandle.LostToken"/> on dedicated threads. On the thread pool,
/// blocking callbacks could starve the renewals of other locks.</summary>
/// <param name="maxThreads">The maximum number of dedicated threads. Further callbacks run on the thread pool.</param>
internal sealed class LossCallbackDispatcher(int maxThreads)
{
    private int _busy;

    /// <summary>The dispatcher of all clients in this process.</summary>
    public static LossCallbackDispatcher Shared { get; } = new(maxThreads: 64);

    /// <summary>Cancels a token source immediately, and runs its callbacks on another thread.</summary>
    /// <param name="onFailure">Called if a callback throws.</param>
    public void Cancel(CancellationTokenSource source, Action<Exception> onFailure)
    {
        if (Interlocked.Increment(ref _busy) > maxThreads)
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
