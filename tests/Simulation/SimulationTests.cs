using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Simulation;

/// <summary>Fixed seeds of each <see cref="SimulationKind"/> but the swarm, which has <see cref="Swarm.SwarmTests"/>.
/// LOCKACTORS_SEEDS=FROM-TO or =SEED runs other seeds.</summary>
public class SimulationTests(SimulationProcess process, ITestOutputHelper output) : IClassFixture<SimulationProcess>
{
    [Theory]
    [InlineData("30000001-30000200")]
    [InlineData("30000949")]
    [InlineData("31003983")]
    [InlineData("31015033")]
    [InlineData("31023566")]
    [InlineData("40000001-40000060")]
    [InlineData("40500262")]
    [InlineData("40502308")]
    [InlineData("50000001-50000100")]
    [InlineData("50001180")]
    [InlineData("51000567")]
    [InlineData("60000001-60000030")]
    [InlineData("60382115")]
    [InlineData("60382232")]
    [InlineData("60500025")]
    [InlineData("60500361")]
    [InlineData("60500497")]
    [InlineData("61000001-61000080")]
    [InlineData("61000213")]
    [InlineData("61000521")]
    [InlineData("61002810")]
    [InlineData("300000001-300000200")]
    [InlineData("321120279")]
    [InlineData("400000001-400000040")]
    [InlineData("400000184")]
    [InlineData("400000781")]
    [InlineData("400001039")]
    [InlineData("400100849")]
    [InlineData("400305421")]
    [InlineData("401000001-401000040")]
    [InlineData("401000359")]
    [InlineData("402000001-402000040")]
    [InlineData("402001809")]
    [InlineData("402004852")]
    [InlineData("402201695")]
    [InlineData("402400326")]
    [InlineData("402643461-402643480")]
    [InlineData("402805197")]
    [InlineData("402950636")]
    [InlineData("403000001-403000050")]
    [InlineData("403025255")]
    [InlineData("403803159")]
    [InlineData("403807409")]
    [InlineData("403821838")]
    public async Task Simulation_OfEverySeed_KeepsEveryRule(string usual) =>
        output.WriteLine(await RunAsync(Seeds.AskedForOr(usual)));

    [Theory]
    [InlineData("30000201-30000400")]
    [InlineData("30001913")]
    [InlineData("30002182")]
    [InlineData("30003178")]
    [InlineData("60000031-60000200")]
    [InlineData("61000081-61000400")]
    [InlineData("400000041-400000200")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Simulation_OfFurtherSeeds_KeepsEveryRule(string usual) =>
        output.WriteLine(await RunAsync(Seeds.AskedForOr(usual)));

    /// <summary>The output counts events, grants and refusals, whatever a process has run before.</summary>
    [Theory]
    [InlineData("1-40")]
    [InlineData("61000001-61000030")]
    [InlineData("400000001-400000010")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Simulation_OfTheSameSeeds_IsTheSame(string seeds)
    {
        using var fresh = new SimulationProcess();

        Assert.Equal(await fresh.TryRunAsync(seeds), await process.TryRunAsync(seeds));
    }

    [Theory]
    [InlineData("1-15")]
    [InlineData("16-30")]
    [InlineData("103")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Job_UnderFaults_RunsEachOccurrenceOnceOrReportsIt(string usual) =>
        output.WriteLine(await RunAsync(Seeds.AskedForOr(usual), "jobs"));

    private Task<string> RunAsync(Seeds seeds, params string[] kind) => process.RunAsync([.. kind, $"{seeds}"]);
}
