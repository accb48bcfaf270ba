using System.Threading.Tasks.Sources;

namespace LockActors.Redis;

/// <summary>The reply to one call, for a caller that waits for it.</summary>
internal sealed class AwaitedReply : IReplyTo, IValueTaskSource<MasterReply>
{
    private ManualResetValueTaskSourceCore<MasterReply> _source = new() { RunContinuationsAsynchronously = true };

    /// <summary>To be awaited once.</summary>
    public ValueTask<MasterReply> Task => new(this, _source.Version);

    public void OnReply(int master, in MasterReply reply) => _source.SetResult(reply);

    MasterReply IValueTaskSource<MasterReply>.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<MasterReply>.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource<MasterReply>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);
}
