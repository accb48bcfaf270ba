namespace LockActors.Redis.Tests;

/// <summary>A master's uptime is estimated from what it reports and what this process has observed.</summary>
public sealed class UptimeTrackerTests
{
    private static readonly TimeSpan Start = TimeSpan.FromHours(10);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly UptimeTracker _run = new();

    [Fact]
    public void First_IsAsOldAsItSays_LessTheRounding() =>
        Assert.Equal(Start - Minute + Second, _run.Record("a", Minute, Start));

    [Fact]
    public void First_ThatHasJustStarted_IsNotYoungerThanNothing() =>
        Assert.Equal(Start, _run.Record("a", TimeSpan.Zero, Start));

    [Fact]
    public void Restarted_IsNoOlderThanTheLastSightOfItsPredecessor()
    {
        _run.Record("a", Minute, Start);
        _run.See(Start + Minute);

        Assert.Equal(Start + Minute, _run.Record("b", TimeSpan.FromHours(1), Start + Minute + Second));
        Assert.Equal(Start + Minute, _run.Record("b", TimeSpan.FromHours(1), Start + (2 * Minute)));
    }

    [Fact]
    public void Restarted_LongAgo_IsAsOldAsItSays()
    {
        _run.Record("a", Minute, Start);

        Assert.Equal(Start + (4 * Minute) + Second, _run.Record("b", Minute, Start + (5 * Minute)));
    }

    [Fact]
    public void SameRun_WhoseClockWentBack_IsAsOldAsItWasSeen()
    {
        _run.Record("a", Minute, Start);

        Assert.Equal(Start, _run.Record("a", -Minute, Start + Minute));
    }

    [Fact]
    public void SameRun_WhoseClockWasAhead_GetsYounger()
    {
        _run.Record("a", TimeSpan.FromHours(1), Start);

        Assert.Equal(Start - Minute + Second, _run.Record("a", 2 * Minute, Start + Minute));
    }

    [Fact]
    public void OneThatReportsNoId_MayBeAnother()
    {
        _run.Record("", Minute, Start);

        Assert.False(_run.IsKnown(""));
        Assert.Equal(Start + Second, _run.Record("", Minute, Start + Minute));
    }
}
