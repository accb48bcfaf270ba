using System.Threading.Tasks.Sources;

namespace LockActors.Redis;

/// <summary>The reply to one call, for a caller that waits for it.</summary>
internal sealed class AwaitedReply : IReplyTo, IValueTaskSource<MasterReply>, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<MasterReply> _source;
    private MasterReply _reply;

    /// <summary>To be awaited once.</summary>
    public ValueTask<MasterReply> Task => new(this, _source.Version);

    /// <summary>Resumes the caller from the thread pool's global queue, where the next batch also waits to be sent. So
    /// all callers of one batch get their next calls into the same one. From a local queue they would run after it.
    /// </summary>
    public void OnReply(int master, in MasterReply reply)
    {
        _reply = reply;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute() => _source.SetResult(_reply);

    MasterReply IValueTaskSource<MasterReply>.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<MasterReply>.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource<MasterReply>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);
}
