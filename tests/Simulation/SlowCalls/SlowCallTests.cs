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
    public Task Acquire_WhenEveryCallTakesSeconds_Succeeds(SlowCallScenario scenario) =>
        AssertPassesAsync(scenario, Enum.GetValues<SlowCallRoute>());

    [Fact]
    public Task Acquire_BesideHoldersThatTheStandbyHasYetToLoad_Succeeds() =>
        AssertPassesAsync(SlowCallScenario.JoiningAfterFailover, SlowCallRoute.Grain);

    /// <summary>A grant of a silo that falls silent may last for its TTL.</summary>
    [Theory]
    [InlineData(SlowCallScenario.Exit)]
    [InlineData(SlowCallScenario.ExitWithSkewedClock)]
    public Task Grant_ToALateCallerThatHasExited_EndsInTime(SlowCallScenario scenario) =>
        AssertPassesAsync(scenario, SlowCallRoute.Grain, SlowCallRoute.Standby);

    private async Task AssertPassesAsync(SlowCallScenario scenario, params SlowCallRoute[] routes)
    {
        foreach (var route in routes)
        {
            Assert.StartsWith("100 runs, 0 failed", await process.RunAsync("slow", $"{scenario}", $"{route}", "1-100"));
        }
    }
}
