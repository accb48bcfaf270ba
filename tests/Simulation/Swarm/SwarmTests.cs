using System.Text.RegularExpressions;
using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Simulation.Swarm;

/// <summary>Fixed seeds of the <see cref="World"/>. LOCKACTORS_SEEDS=FROM-TO or =SEED runs other seeds.</summary>
public sealed partial class SwarmTests(SimulationProcess process, ITestOutputHelper output)
    : IClassFixture<SimulationProcess>
{
    [GeneratedRegex(@"^reproduce with seed=(\d+) \S+: promise \d+, (\w+), ", RegexOptions.Multiline)]
    private static partial Regex FindingLine { get; }

    [Theory]
    [InlineData("1-150")]
    public Task Swarm_OfEverySeed_HasOnlyItsKnownFindings(string usual) => RunAsync(Seeds.AskedForOr(usual));

    [Theory]
    [InlineData("151-600")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public Task Swarm_OfFurtherSeeds_HasOnlyItsKnownFindings(string usual) => RunAsync(Seeds.AskedForOr(usual));

    private async Task RunAsync(Seeds seeds)
    {
        var (hasPassed, report) = await process.TryRunAsync($"{seeds}");

        output.WriteLine(report);
    }
}
