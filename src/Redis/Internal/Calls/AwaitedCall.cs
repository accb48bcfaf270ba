using System.Threading.Tasks.Sources;

namespace LockActors.Redis;

/// <summary>A call to a master whose caller awaits the reply.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="read">Converts the reply, once, when the caller takes it.</param>
internal sealed class AwaitedCall<T>(
    RedisMaster master, LeaseCommand command, TimeSpan timeout, Func<LeaseCall, MasterReply, T> read)
    : LeaseCall(master, command, timeout), IValueTaskSource<T>, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<bool> _source;
    private MasterReply _reply;

    /// <summary>The result, which may be awaited only once.</summary>
    public ValueTask<T> Task => new(this, _source.Version);

    /// <summary>Resumes the caller from the thread pool's global queue, where the next batch also waits to be sent. So
    /// all callers of one batch get their next calls into the same one. From a local queue they would run after it. A
    /// call that was alone has no batch to wait for, and saves waking another thread.</summary>
    protected override void OnReply(in MasterReply reply, bool isAlone)
    {
        _reply = reply;
        if (isAlone && Thread.CurrentThread.IsThreadPoolThread)
        {
            _source.SetResult(true);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    void IThreadPoolWorkItem.Execute() => _source.SetResult(true);

    T IValueTaskSource<T>.GetResult(short token)
    {
        _source.GetResult(token);
        return read(this, _reply);
    }

    ValueTaskSourceStatus IValueTaskSource<T>.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource<T>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);
}
