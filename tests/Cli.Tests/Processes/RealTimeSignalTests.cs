using LockActors.Cli.Processes;

namespace LockActors.Cli.Tests;

/// <summary>The first real-time signal is that of .NET: passed on, a garbage collection would end the
/// command.</summary>
public sealed class RealTimeSignalTests
{
    private const int OfGlibc = 34;
    private const int OfMusl = 35;

    [Theory]
    [InlineData(OfGlibc)]
    [InlineData(OfMusl)]
    public void Run_PassesOnTheSignalsAboveTheFirst(int first)
    {
        var realTime = SignalHandler.OnLinux(first).Where(static signal => signal > 31).ToList();

        Assert.Equal((first + 1, ProcSignalMask.Last), (realTime.Min(), realTime.Max()));
    }
}
