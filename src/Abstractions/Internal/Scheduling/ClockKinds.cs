namespace LockActors;

/// <summary>Distinguishes the time providers of production, which applications may replace, from those of tests.
/// </summary>
internal static class ClockKinds
{
    /// <summary>More than one, because a test may advance its clock during a sample.</summary>
    private const int Samples = 4;

    private static readonly TimeSpan SampleTime = TimeSpan.FromMicroseconds(2);

    /// <summary>Whether a clock advances by itself. The check takes a few microseconds.</summary>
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
        var before = time.GetTimestamp();
        var until = TimeProvider.System.Monotonic() + SampleTime;
        while (TimeProvider.System.Monotonic() < until)
        {
            Thread.SpinWait(1);
        }

        return time.GetTimestamp() != before;
    }
}
