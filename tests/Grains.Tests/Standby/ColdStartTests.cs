using LockActors.Client.Orleans;
using LockActors.TestKit;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>A process that has too little CPU to compile its code does not blame the silos for its late calls.
/// </summary>
public sealed class ColdStartTests
{
    private readonly SimClock _clock = new();
    private ColdStart.Usage _usage = new(Compiling: TimeSpan.FromSeconds(20), Cpu: TimeSpan.FromSeconds(30));
    private int _reads;

    [Theory]
    [InlineData(2, 1.5, 0.5, true)]
    [InlineData(9, 3.1, 3, true)]
    [InlineData(2, 1.5, 1.6, false)] // It has enough CPU.
    [InlineData(5, 1.5, 0.5, false)] // It has been idle since.
    [InlineData(10, 9, 3, false)] // It is no longer new.
    public void IsInProgress_DependsOnTheUsageSinceItBegan(double age, double compiling, double cpu, bool expected)
    {
        var start = Begin();

        Pass(age, compiling, cpu);

        Assert.Equal(expected, start.IsInProgress());
    }

    [Fact]
    public void IsInProgress_AfterAnIdleSecond_StaysFalse()
    {
        var start = Begin();
        Pass(2, compiling: 4, cpu: 0.5);
        Assert.True(start.IsInProgress());
        Pass(0.5, compiling: 0, cpu: 0);
        Assert.True(start.IsInProgress());

        Pass(0.5, compiling: 0, cpu: 0);
        Assert.False(start.IsInProgress());

        Pass(1, compiling: 2, cpu: 0.25);
        Assert.False(start.IsInProgress());
    }

    [Fact]
    public void IsInProgress_ThatOnlyAnOldMeasurementShows_EndsAfterAShortOne()
    {
        var start = Begin();
        Pass(7, compiling: 4, cpu: 3);
        Assert.True(start.IsInProgress());

        Pass(0.2, compiling: 0, cpu: 0);

        Assert.False(start.IsInProgress());
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task OverdueCall_MovesToAStandbyOnlyAfterIt()
    {
        await using var cluster = new PausingCluster { ColdStart = Begin() };
        Pass(2, compiling: 1.5, cpu: 0.5);
        await cluster.StartAsync();
        await cluster.TakeOnAsync(0, "k", Request(LockMode.Shared));
        var enoughForASurvey = Volatile.Read(ref _reads) + 30;
        cluster.Pause();

        var acquiring = cluster.Service.AcquireAsync("k", Request(LockMode.Shared)).AsTask();
        await Poll.UntilAsync(
            () => acquiring.IsCompleted || Volatile.Read(ref _reads) > enoughForASurvey, "the checks", Patience);

        Assert.Null(cluster.Router.Detour);
        _clock.Advance(ColdStart.Longest);
        Assert.Equal(LockOutcome.Granted, (await acquiring).Outcome);
    }

    private ColdStart Begin() => new(_clock, () =>
    {
        Interlocked.Increment(ref _reads);
        return _usage;
    });

    private void Pass(double seconds, double compiling, double cpu)
    {
        _usage = new(_usage.Compiling + TimeSpan.FromSeconds(compiling), _usage.Cpu + TimeSpan.FromSeconds(cpu));
        _clock.Advance(seconds);
    }
}
