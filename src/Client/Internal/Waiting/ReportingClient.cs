using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>A lock client, as its backlogs name it.</summary>
/// <param name="time">The clock of its waits.</param>
internal sealed class ReportingClient(HolderName process, TimeProvider time)
{
    private static readonly TimeSpan NotableClockStep = TimeSpan.FromMilliseconds(10);

    public long Id { get; } = Random.Shared.NextInt64(1, CallerSummary.MaxId);

    public string Process { get; } = process.IsNone ? HolderGroup.Unnamed : process.Value;

    /// <summary>Whether it has a test's clock that advances notably at each read. Reports read the clock, and would use
    /// up the waits of that test.</summary>
    public bool IsMuted { get; private set; }

    /// <summary>Reads the clock, and updates <see cref="IsMuted"/>. A real pause may fall between two reads, but not
    /// twice in a row.</summary>
    public TimeSpan Now()
    {
        var (first, second, third) = (time.Monotonic(), time.Monotonic(), time.Monotonic());
        IsMuted |= second - first >= NotableClockStep && third - second >= NotableClockStep;
        return third;
    }
}
