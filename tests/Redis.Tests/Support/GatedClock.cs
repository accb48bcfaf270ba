namespace LockActors.Redis.Tests;

/// <summary>A clock on which no time passes, so no deadline expires. Its timers fire only while its gate is
/// open.</summary>
internal sealed class GatedClock : TimeProvider
{
    private readonly long _timestamp = System.GetTimestamp();
    private volatile TaskCompletionSource? _gate;

    public void Close() => _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Open() => _gate?.TrySetResult();

    public override long GetTimestamp() => _timestamp;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(_ => _ = FireAsync(callback, state), null, dueTime, period);

    private async Task FireAsync(TimerCallback callback, object? state)
    {
        await (_gate?.Task ?? Task.CompletedTask);
        callback(state);
    }
}
