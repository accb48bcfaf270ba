namespace LockActors.Simulation.SlowCalls;

/// <summary>With release 3b28013e, a client acquires and upgrades free locks however slow its calls are.</summary>
public sealed class SlowCallTests(SimulationProcess process) : IClassFixture<SimulationProcess>
{
    [Theory]
    [InlineData(SlowCallScenario.FreeLock)]
    [InlineData(SlowCallScenario.HeldLock)]
    [InlineData(SlowCallScenario.Reentry)]
    [InlineData(SlowCallScenario.Joining)]
    [InlineData(SlowCallScenario.Upgrade)]
    [InlineData(SlowCallScenario.UpgradeBesideReader)]
    public Task Acquire_WhenEveryCallTakesSeconds_Succeeds(SlowCallScenario scenario) => AssertPassesAsync(scenario);

    [Theory]
    [InlineData(SlowCallScenario.Exit)]
    [InlineData(SlowCallScenario.ExitWithSkewedClock)]
    public Task Grant_ToALateCallerThatHasExited_EndsInTime(SlowCallScenario scenario) => AssertPassesAsync(scenario);

    private async Task AssertPassesAsync(SlowCallScenario scenario) =>
        Assert.StartsWith("100 runs, 0 failed", await process.RunAsync("slow", $"{scenario}", "1-100"));
}
