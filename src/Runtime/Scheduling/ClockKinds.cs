namespace LockActors;

/// <summary>Distinguishes the time providers of production, which applications may replace, from those of tests.
/// </summary>
internal static class ClockKinds
{
    /// <summary>More than one, because a test may advance its clock during a sample.</summary>
    private const int Samples = 4;

    private static readonly TimeSpan SampleTime = TimeSpan.FromMicroseconds(2);

    /// <summary>Whether a clock advances with real time. The check takes a few microseconds.</summary>
    public static bool IsRunning(this TimeProvider time) =>
        time == TimeProvider.System || Enumerable.Range(0, Samples).All(_ => AdvancesInOneSample(time));

    /// <summary>Whether a provider has inherited the system's timers.</summary>
    public static bool HasSystemTimers(this TimeProvider time)
    {
        Func<TimerCallback, object?, TimeSpan, TimeSpan, ITimer> create = time.CreateTimer;
        return time == TimeProvider.System || create.Method.DeclaringType == typeof(TimeProvider);
    }

    private static bool AdvancesInOneSample(TimeProvider time)
    {
        var start = TimeProvider.System.Monotonic();
        var before = time.GetTimestamp();
        var until = TimeProvider.System.Monotonic() + SampleTime;
        while (TimeProvider.System.Monotonic() < until)
        {
            Thread.SpinWait(1);
        }

        var after = time.GetTimestamp();
        var real = TimeProvider.System.Monotonic() - start;

        // A fake clock may advance by a fixed amount at each read. A mock has no frequency.
        var elapsed = after != before && time.TimestampFrequency > 0 ? time.GetElapsedTime(before, after) : default;
        return elapsed >= SampleTime / 2 && elapsed <= real * 2;
    }
}
