using System.Diagnostics;
using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Simulation;

/// <summary>Seeded runs of the code that ships: clients, transport, grains and actors, with faults or, from seed
/// 20,000,001 on, without. LOCKACTORS_SEEDS as for <see cref="SimulationTests"/>. In a process of its own, see
/// <see cref="Program"/>.</summary>
public class ShellSimulationTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("1-200")]
    [InlineData("1000001-1000100")]
    [InlineData("2000001-2000050")]
    [InlineData("3000001-3000050")]
    [InlineData("3000200-3000220")]
    [InlineData("4000001-4000050")]
    [InlineData("5000001-5000010")]
    [InlineData("10000001-10000030")]
    [InlineData("11000040-11000070")]
    [InlineData("12000001-12000030")]
    [InlineData("13000440-13000490")]
    [InlineData("14000001-14000030")]
    [InlineData("20000001-20000100")]
    [InlineData("21000001-21000050")]
    public async Task Shell_OfEverySeed_KeepsEveryRule(string usual)
    {
        var seeds = Seeds.AskedForOr(usual);
        using var process = Process.Start(Executables.OfThisBuild("LockActors.Simulation", [$"{seeds}"]))!;
        var errors = process.StandardError.ReadToEndAsync();
        var said = await process.StandardOutput.ReadToEndAsync() + await errors;
        await process.WaitForExitAsync();

        output.WriteLine(said);
        Assert.True(process.ExitCode == 0, said);
    }
}
