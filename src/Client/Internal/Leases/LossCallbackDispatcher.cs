using System.Collections.Concurrent;

namespace LockActors.Client;

/// <summary>Runs the callbacks of a <see cref="ILockHandle.LostToken"/> on dedicated threads. On the thread pool,
/// blocking callbacks could starve the renewals of other locks.</summary>
/// <param name="maxThreads">The maximum number of dedicated threads. Further callbacks run on the thread pool.</param>
internal sealed class LossCallbackDispatcher(int maxThreads)
{
    private int _busy;

    /// <summary>The dispatcher of all clients in this process.</summary>
    public static LossCallbackDispatcher Shared { get; } = new(maxThreads: 64);

    /// <summary>Cancels token sources immediately. Starting a thread for each would take too long, so one thread
    /// works through them, and another joins it every millisecond, because a callback may block.</summary>
    public void Cancel(IReadOnlyList<(CancellationTokenSource Source, Action<Exception> OnFailure)> losses)
    {
        var waiting = new ConcurrentQueue<(CancellationTokenSource Source, Action<Exception> OnFailure)>(losses);
        for (var threads = 0; threads < losses.Count && !waiting.IsEmpty; threads++)
        {
            if (Interlocked.Increment(ref _busy) > maxThreads)
            {
                Interlocked.Decrement(ref _busy);
                while (waiting.TryDequeue(out var loss))
                {
                    BackgroundWork.Run(loss.Source.CancelAsync, loss.OnFailure);
                }

                break;
            }

            new Thread(Drain) { IsBackground = true, Name = "LockActors lost locks" }.Start();
            SpinWait.SpinUntil(() => waiting.IsEmpty, millisecondsTimeout: 1);
        }

        // The tokens must be cancelled on return, for a holder that polls instead of registering a callback.
        SpinWait.SpinUntil(() => losses.All(static loss => loss.Source.IsCancellationRequested));

        void Drain()
        {
            while (waiting.TryDequeue(out var loss))
            {
                BackgroundWork.Guard(loss.Source.Cancel, loss.OnFailure);
            }

            Interlocked.Decrement(ref _busy);
        }
    }
}
