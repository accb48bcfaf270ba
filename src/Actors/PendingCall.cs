using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Converts an answer of the machine to the reply that a caller gets.</summary>
internal delegate T Reading<T>(in Answer answer, LockActor actor);

/// <summary>An open call whose task is its caller's. It keeps the reply, which is much smaller than the answer.
/// </summary>
/// <typeparam name="T">The reply.</typeparam>
/// <param name="actor">The actor that was called.</param>
/// <param name="read">Converts the answer, within the actor's turn.</param>
internal sealed class PendingCall<T>(LockActor actor, Reading<T> read)
    : TaskCompletionSource<T>, IPendingCall, IThreadPoolWorkItem
{
    private T _reply = default!;
    private InvariantViolationException? _error;

    /// <summary>Cancels the call when its caller gives up; the answer may come all the same. Until the result is
    /// disposed.</summary>
    public CancellationTokenRegistration CancelWith(CancellationToken cancellationToken) =>
        cancellationToken.UnsafeRegister(static (call, token) => ((PendingCall<T>)call!).TrySetCanceled(token), this);

    public void Take(in Answer answer)
    {
        try
        {
            _reply = read(answer, actor);
        }
        catch (InvariantViolationException error)
        {
            // The actor has forgotten the call by now, and could not answer it after a fault.
            _error = error;
        }
    }

    public void Answer()
    {
        if (Thread.CurrentThread.IsThreadPoolThread)
        {
            Complete();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    public void AnswerLater(in Answer answer)
    {
        Take(answer);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: true);
    }

    void IThreadPoolWorkItem.Execute() => Complete();

    private bool Complete() => _error is null ? TrySetResult(_reply) : TrySetException(_error);
}
