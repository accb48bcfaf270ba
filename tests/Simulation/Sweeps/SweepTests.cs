using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Simulation;

public sealed class SweepTests
{
    private const string Failing = """
        reproduce with seed=7 (LOCKACTORS_SEEDS=7): promise 1, Exclusion, at 9.000 s: two writers
        reproduce with seed=7 (LOCKACTORS_SEEDS=7): promise 1, Permits, at 9.500 s: four permits
        reproduce with seed=9 (LOCKACTORS_SEEDS=9): promise 9, Progress, at 20.000 s: a long wait
        excuse Revoke 3
        10 runs, 2 failed, 50 grants, 5 refusals
        """;

    [Theory]
    [InlineData(1, 2)]
    [InlineData(5, 101)]
    [InlineData(1_000_001, 10_000)]
    [InlineData(29_999_701, 300)]
    public void Commands_OfAnyRange_RunEachSeedOnceAndReachEverySimulation(int first, int count)
    {
        var commands = new Sweep(new(first, first + count - 1)).Commands.ToLookup(
            static each => each.Simulation, static each => Seeds.Parse(each.Command.Split(' ')[^1]));

        Assert.Equal(
            Enumerable.Range(first, count),
            commands["swarm"].SelectMany(static seeds => Enumerable.Range(seeds.First, seeds.Count)));
        Assert.NotEmpty(commands["jobs"]);
        Assert.All(SimulationKind.All, kind =>
        {
            Assert.NotEmpty(commands[kind.Name]);
            Assert.All(commands[kind.Name], seeds => Assert.True(
                seeds.Count > 1 && seeds.First >= kind.Seeds.First && seeds.Last <= kind.Seeds.Last));
        });
    }

    [Fact]
    public void Report_OfSeveralProcesses_CountsSeedsByPromiseAndAddsUpExcuses()
    {
        using var printed = new StringWriter();
        var report = new SweepReport(printed);

        report.Add("swarm", "1-10", hasPassed: false, Failing);
        report.Add("swarm", "11-20", hasPassed: true, "excuse Revoke 4\n10 runs, 0 failed, 50 grants, 5 refusals");
        report.Print(TimeSpan.FromSeconds(2));

        Assert.True(report.HasFindings);
        Assert.Equal([7, 9], report.FirstSeedsOfEachRule(2));
        Assert.All(
            [" 7 Revoke", " 1 promise 1", " 0 promise 2", " 1 promise 9", "swarm: 20 seeds, 2 failed", "10.0 a second"],
            line => Assert.Contains(line, $"{printed}"));
    }

    [Theory]
    [InlineData("reproduce with seed=300000001: a call has no answer\n2 runs, 1 failed")]
    [InlineData("Unhandled exception.")]
    public void Report_OfAnotherSimulationOrACrash_HasAFinding(string output)
    {
        using var printed = new StringWriter();
        var report = new SweepReport(printed);

        report.Add("routing", "300000001-300000002", hasPassed: false, output);

        Assert.True(report.HasFindings);
        Assert.Contains(output, $"{printed}");
    }

    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Seeds_ThatDoNotEndInTime_FailAndLetTheNextOnesRun()
    {
        using var process = new SimulationProcess();

        var (hasPassed, report) = await process.TryRunAsync("1-1000000", new(canceled: true));

        Assert.False(hasPassed);
        Assert.EndsWith("did not end in time.", report);
        Assert.Contains("2 runs, 0 failed", await process.RunAsync("1-2"));
    }

    /// <summary>Seed 251 has one of the known findings of <see cref="Swarm.SwarmTests"/>.</summary>
    [Theory]
    [InlineData("1", 0, "swarm: 2 seeds, 0 failed")]
    [InlineData("250", 1, "smallest run: 251 --only ")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Sweep_ExitsWith1_OnlyIfASeedHasAFinding(string from, int code, string line)
    {
        using var program = Process.Start(Executables.OfThisBuild("LockActors.Simulation", ["sweep", from, "2"]))!;

        var printed = await program.StandardOutput.ReadToEndAsync();
        await program.WaitForExitAsync();

        Assert.Contains(line, printed);
        Assert.Equal(code, program.ExitCode);
    }
}
