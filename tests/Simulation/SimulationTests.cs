using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Simulation;

/// <summary>Seeded runs of the code that ships: clients, transport, grains and actors, with faults or, from seed
/// 20,000,001 on, without. Seeds from 30,000,001 on run <see cref="Sharing.SharingSimulation"/>, from
/// 60,000,001 on <see cref="CatchingUp.CatchUpSimulation"/>, from 200,000,001 on
/// <see cref="Unrouted.UnroutedSimulation"/>, from 300,000,001 on <see cref="Routing.RoutingSimulation"/>, and from
/// 400,000,001 on <see cref="Restoring.RestoreSimulation"/>.
/// LOCKACTORS_SEEDS=FROM-TO or =SEED runs other seeds.</summary>
public class SimulationTests(SimulationProcess process, ITestOutputHelper output) : IClassFixture<SimulationProcess>
{
    [Theory]
    [InlineData("1-200")]
    [InlineData("2000001-2000050")]
    [InlineData("6000001-6000100")]
    [InlineData("13000073")]
    [InlineData("13000134")]
    [InlineData("20000001-20000100")]
    [InlineData("22000001-22000030")]
    [InlineData("29000001-29000100")]
    [InlineData("29000164-29000167")]
    [InlineData("30000001-30000200")]
    [InlineData("30000949")]
    [InlineData("40000001-40000060")]
    [InlineData("40500262")]
    [InlineData("40502308")]
    [InlineData("50000001-50000100")]
    [InlineData("50001180")]
    [InlineData("60000001-60000030")]
    [InlineData("61000001-61000080")]
    [InlineData("61000213")]
    [InlineData("61000521")]
    [InlineData("61002810")]
    [InlineData("100000001-100000050")]
    [InlineData("101000210")]
    [InlineData("104000292")]
    [InlineData("200000001-200000060")]
    [InlineData("200000527")]
    [InlineData("200000885")]
    [InlineData("200001404")]
    [InlineData("200001617")]
    [InlineData("200524162")]
    [InlineData("200527221")]
    [InlineData("201000001-201000110")]
    [InlineData("201000216")]
    [InlineData("201000437")]
    [InlineData("201000662")]
    [InlineData("201002452")]
    [InlineData("201003473")]
    [InlineData("201004089")]
    [InlineData("201005239")]
    [InlineData("201005379")]
    [InlineData("201007561")]
    [InlineData("201008069")]
    [InlineData("201008372")]
    [InlineData("201008747")]
    [InlineData("201008759")]
    [InlineData("300000001-300000200")]
    [InlineData("400000001-400000040")]
    [InlineData("400000184")]
    [InlineData("400000781")]
    [InlineData("400001039")]
    [InlineData("400100849")]
    [InlineData("401000001-401000040")]
    [InlineData("401000359")]
    [InlineData("402000001-402000040")]
    [InlineData("402001809")]
    [InlineData("402004852")]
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
    [InlineData("500001-500050")]
    [InlineData("1000001-1000100")]
    [InlineData("3000001-3000050")]
    [InlineData("3000200-3000220")]
    [InlineData("4000001-4000050")]
    [InlineData("5000001-5000010")]
    [InlineData("6000101-6000300")]
    [InlineData("6000307")]
    [InlineData("7000001-7000100")]
    [InlineData("10000001-10000030")]
    [InlineData("11000040-11000070")]
    [InlineData("12000001-12000030")]
    [InlineData("13000440-13000490")]
    [InlineData("13000633-13000634")]
    [InlineData("14000001-14000030")]
    [InlineData("17000001-17000040")]
    [InlineData("21000001-21000050")]
    [InlineData("29000101-29000600")]
    [InlineData("30000201-30000400")]
    [InlineData("30001913")]
    [InlineData("30002182")]
    [InlineData("30003178")]
    [InlineData("60000031-60000200")]
    [InlineData("61000081-61000400")]
    [InlineData("101000001-101000030")]
    [InlineData("102000001-102000030")]
    [InlineData("103000001-103000030")]
    [InlineData("104000001-104000030")]
    [InlineData("107000001-107000030")]
    [InlineData("200000061-200000250")]
    [InlineData("200000527")]
    [InlineData("200001441")]
    [InlineData("200002572")]
    [InlineData("200003156")]
    [InlineData("201000111-201000250")]
    [InlineData("201003917")]
    [InlineData("202000001-202000050")]
    [InlineData("400000041-400000200")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Simulation_OfFurtherSeeds_KeepsEveryRule(string usual) =>
        output.WriteLine(await RunAsync(Seeds.AskedForOr(usual)));

    /// <summary>The output counts events, grants and refusals, whatever a process has run before.</summary>
    [Theory]
    [InlineData("1-10")]
    [InlineData("61000001-61000030")]
    [InlineData("400000001-400000010")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Simulation_OfTheSameSeeds_IsTheSame(string seeds)
    {
        using var fresh = new SimulationProcess();

        Assert.Equal(await fresh.RunAsync(seeds), await process.RunAsync(seeds));
    }

    [Theory]
    [InlineData("1-15")]
    [InlineData("16-30")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Job_UnderFaults_RunsEachOccurrenceOnceOrReportsIt(string usual) =>
        output.WriteLine(await RunAsync(Seeds.AskedForOr(usual), "jobs"));

    private Task<string> RunAsync(Seeds seeds, params string[] kind) => process.RunAsync([.. kind, $"{seeds}"]);
}
