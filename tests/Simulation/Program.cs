using LockActors.Simulation.Jobs;
using LockActors.Simulation.SlowCalls;
using LockActors.Simulation.Swarm;

namespace LockActors.Simulation;

/// <summary>Runs simulations in a process whose thread pool has one thread. Without arguments, it reads them from each
/// line of its input.</summary>
internal static class Program
{
    /// <summary>The line that follows the report of a line of input, if that has no finding.</summary>
    public const string Passed = "passed";

    /// <summary>The line that follows any other report.</summary>
    public const string Failed = "failed";

    private const int UsageError = 64;

    private static string Usage => $"""
        Usage: SEED | FROM-TO                  Runs seeds. One seed alone prints its events.
               SEED --only SWITCH,...          Runs a seed of the swarm with other switches, or with "none".
               FROM-TO --only SWITCH,...       Runs a range of the swarm, with the same switches for every seed.
               FROM-TO --with SWITCH,...       Runs seeds of the swarm with their own switches, and these too.
               shrink SEED                     Finds the fewest switches with which a seed of the swarm fails.
               twice FROM-TO                   Runs seeds of the swarm twice, and prints where their runs differ.
               sweep FROM COUNT                Runs the swarm, and a few seeds of each other simulation.
               jobs FROM-TO
               slow SCENARIO ROUTE FROM-TO
        SCENARIO is one of {string.Join(", ", Enum.GetNames<SlowCallScenario>())}.
        ROUTE is one of {string.Join(", ", Enum.GetNames<SlowCallRoute>())}.
        """;

    /// <summary>The main thread waits, because the pool's only thread must not block on the input.</summary>
    public static int Main(string[] args)
    {
        if (args is ["sweep", var from, var count])
        {
            return Sweep.TryCreate(from, count, out var sweep, out var why) ? sweep.Run() : Refuse(why);
        }

        QuietPool.Narrow();
        if (args is not [])
        {
            return Run(args);
        }

        while (Console.ReadLine() is { } line)
        {
            Console.WriteLine(Run(line.Split(' ')) == 0 ? Passed : Failed);
        }

        return 0;
    }

    private static int Run(string[] args) => args switch
    {
        ["jobs", var seeds] => Run(seeds, JobRunner.RunAsync),
        ["slow", var name, var way, var seeds]
            when Enum.TryParse(name, out SlowCallScenario scenario) && Enum.IsDefined(scenario)
            && Enum.TryParse(way, out SlowCallRoute route) && Enum.IsDefined(route) =>
            Run(seeds, range => SlowCallSimulation.RunAsync(scenario, route, range)),
        ["shrink", var seed] => RunSwarm(seed, SwarmRunner.ShrinkAsync),
        ["twice", var seeds] => Run(seeds, SwarmRunner.CompareAsync),
        [var seeds, var option and ("--only" or "--with"), var names] =>
            Run(seeds, range => RunSwarmAsync(range, option, names)),
        [var seeds] when !seeds.StartsWith('-') => Run(seeds, static range =>
            SimulationKind.WhyUndefined(range) is { } why
                ? Task.FromResult(Refuse(why))
                : SimulationKind.Find(range.First)!.RunAsync(range)),
        ["--help" or "-h"] => PrintUsage(),
        _ => Refuse(Usage),
    };

    private static int PrintUsage()
    {
        Console.WriteLine(Usage);
        return 0;
    }

    private static int RunSwarm(string seed, Func<SwarmSettings, Task<int>> run) => Run(seed, seeds =>
        seeds.Count == 1 && SimulationKind.Find(seeds.First) == SimulationKind.Swarm
            ? run(SwarmSettings.Of(seeds.First))
            : Task.FromResult(Refuse($"'{seed}' is not one seed of the swarm ({SimulationKind.Swarm.Seeds}).")));

    private static Task<int> RunSwarmAsync(Seeds seeds, string option, string switches) =>
        SimulationKind.Find(seeds.First) != SimulationKind.Swarm || SimulationKind.WhyUndefined(seeds) is not null
            ? Task.FromResult(Refuse($"{option} applies to the seeds of the swarm ({SimulationKind.Swarm.Seeds})."))
        : SwarmSettings.Of(seeds.First).TryWithOnly(switches, out var chosen, out var why)
            ? SwarmRunner.RunAsync(seeds, seed =>
                option == "--only" ? chosen with { Seed = seed } : SwarmSettings.Of(seed).With(chosen.Switches))
        : Task.FromResult(Refuse($"{option} {why}"));

    private static int Run(string range, Func<Seeds, Task<int>> run) => Seeds.TryParse(range) is { } seeds
        ? Task.Run(() => run(seeds)).GetAwaiter().GetResult()
        : Refuse(Seeds.WhyMalformed(range));

    private static int Refuse(string why)
    {
        Console.Error.WriteLine(why);
        return UsageError;
    }
}
