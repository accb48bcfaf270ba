namespace LockActors.TestKit;

/// <summary>A clock that advances at each read, like a <c>FakeTimeProvider</c> with <c>AutoAdvanceAmount</c>. Its
/// timers fire when the test advances the inner clock.</summary>
public sealed class AutoAdvancingClock(SimClock inner, TimeSpan step) : TimeProvider
{
    public override long TimestampFrequency => inner.TimestampFrequency;

    public override long GetTimestamp()
    {
        inner.Pause(step);
        return inner.GetTimestamp();
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        inner.CreateTimer(callback, state, dueTime, period);
}
