using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>A seed has the same run, whichever runs came before it in its process.</summary>
public sealed class DeterminismTests
{
    /// <summary>The process is new, so each type initializer runs during the first run of some seed.</summary>
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Seeds_InANewProcessAndAgainInReverseOrder_HaveTheSameRuns()
    {
        using var process = new SimulationProcess();

        Assert.Contains("40 seeds, 0 differ", await process.RunAsync("twice", "27201004-27201043"));
    }
}
