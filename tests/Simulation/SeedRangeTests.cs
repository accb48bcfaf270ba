using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>The program runs only seeds that a simulation defines.</summary>
public sealed class SeedRangeTests
{
    [Theory]
    [InlineData("100800001", "Seed 100800001 belongs to no simulation")]
    [InlineData("30000000-30000001", "Seeds 30000000 and 30000001 belong to different simulations")]
    [InlineData("2-1", "'2-1' is neither a seed nor a range")]
    [InlineData("one", "'one' is neither a seed nor a range")]
    [InlineData("1 --only Readers,Writers", "--only names 'Writers', which is no switch")]
    [InlineData("30000000-30000001 --only Readers", "--only applies to the seeds of the swarm")]
    [InlineData("shrink 60000001", "'60000001' is not one seed of the swarm")]
    [InlineData("sweep 0 100", "--from is '0'; it must be a seed from 1 to 29999999")]
    [InlineData("sweep 29999991 11", "--count is '11'; from seed 29999991 on, it must be 2 to 10")]
    [InlineData("all 1-10", "Usage:")]
    public async Task Program_WithWrongArguments_SaysWhyAndExitsWith64(string arguments, string why)
    {
        using var program = Process.Start(Executables.OfThisBuild("LockActors.Simulation", arguments.Split(' ')))!;

        var error = await program.StandardError.ReadToEndAsync();
        await program.WaitForExitAsync();

        Assert.Equal(64, program.ExitCode);
        Assert.StartsWith(why, error);
    }

    [Theory]
    [InlineData("1-30000000", true)]
    [InlineData("0", false)]
    [InlineData("100000000", true)]
    [InlineData("100000001", false)]
    [InlineData("300000000", false)]
    [InlineData("404000000", true)]
    [InlineData("404000001", false)]
    public void Seeds_AreDefined_OnlyWithinTheRangeOfASimulation(string range, bool isDefined) =>
        Assert.Equal(isDefined, SimulationKind.WhyUndefined(Seeds.Parse(range)) is null);
}
