using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>The program runs only seeds that a simulation defines.</summary>
public sealed class SeedRangeTests
{
    [Theory]
    [InlineData("100800001", "Seed 100800001 belongs to no simulation")]
    [InlineData("100500000-100500001", "Seed 100500001 belongs to no simulation")]
    [InlineData("30000000-30000001", "Seeds 30000000 and 30000001 belong to different simulations")]
    [InlineData("2-1", "'2-1' is neither a seed nor a range")]
    [InlineData("one", "'one' is neither a seed nor a range")]
    public async Task Program_WithUndefinedSeeds_SaysWhyAndExitsWith64(string seeds, string why)
    {
        using var program = Process.Start(Executables.OfThisBuild("LockActors.Simulation", ["all", seeds]))!;

        var error = await program.StandardError.ReadToEndAsync();
        await program.WaitForExitAsync();

        Assert.Equal(64, program.ExitCode);
        Assert.StartsWith(why, error);
    }

    [Theory]
    [InlineData("1-30000000", true)]
    [InlineData("0", false)]
    [InlineData("100000000", false)]
    [InlineData("100000001-100500000", true)]
    [InlineData("101000000", false)]
    [InlineData("101000001-110500000", true)]
    [InlineData("110500001", false)]
    [InlineData("111000001-120000000", true)]
    [InlineData("120000001", false)]
    [InlineData("130000001", false)]
    [InlineData("200000000", false)]
    [InlineData("200000001", true)]
    public void Seeds_AreDefined_UnlessStandbysAreAddedToAWorldWithoutThem(string range, bool isDefined) =>
        Assert.Equal(isDefined, SeedRanges.WhyUndefined(Seeds.Parse(range)) is null);
}
