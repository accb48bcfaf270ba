namespace LockActors.Client;

/// <summary>How long a wait cycle must last before a client treats it as a deadlock. The time rises if the program
/// releases a waiting caller's locks from other code, because its cycles may then resolve themselves.</summary>
internal sealed class DeadlockDetectionTime
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(750);

    /// <summary>Leaves time for the queries within the 2 s that explicit detection promises.</summary>
    private static readonly TimeSpan LongestIfExplicit = TimeSpan.FromMilliseconds(1250);

    /// <summary>A raised time applies in its own window and in the next one.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private long _window;
    private TimeSpan _current;
    private TimeSpan _previous;

    /// <summary>Raises the time for the next five to ten minutes.</summary>
    public void Raise(TimeSpan time, TimeSpan now)
    {
        lock (_gate)
        {
            MoveTo(now);
            _current = Max(_current, time);
        }
    }

    /// <param name="requested">The caller's <see cref="AcquireOptions.DeadlockPatience"/>, which is zero for explicit
    /// detection.</param>
    public TimeSpan For(TimeSpan requested, TimeSpan now)
    {
        lock (_gate)
        {
            MoveTo(now);
            var time = Max(Max(Shortest, requested), Max(_current, _previous));
            return requested == TimeSpan.Zero && time > LongestIfExplicit ? LongestIfExplicit : time;
        }
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private void MoveTo(TimeSpan now)
    {
        var window = now.Ticks / Window.Ticks;
        if (window > _window)
        {
            _previous = window == _window + 1 ? _current : TimeSpan.Zero;
            _current = TimeSpan.Zero;
            _window = window;
        }
    }
}
