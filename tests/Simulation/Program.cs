using LockActors.Simulation.Shell;

namespace LockActors.Simulation;

/// <summary>Runs a range of seeds of the shell simulation in a process whose thread pool has one thread, and names the
/// first that fail. One seed alone tells what happened last.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args)
    {
        QuietPool.Narrow();
        return Task.Run(() => RunAsync(Seeds.Parse(args[0])));
    }

    private static async Task<int> RunAsync(Seeds seeds)
    {
        var (steps, grants, failures) = (0L, 0L, 0);
        for (var seed = seeds.First; seed <= seeds.Last && failures < 5; seed++)
        {
            var run = new ShellRun(seed, isTold: seeds.Count == 1);
            try
            {
                await run.RunAsync();
            }
            catch (Exception error)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}, {run}: {error}");
                Console.WriteLine(run.Trail);
                failures++;
            }

            steps += run.Simulator.Steps;
            grants += run.Holders.Grants;
        }

        Console.WriteLine($"{seeds.Count} runs, {steps:N0} events, {grants:N0} grants");
        return failures == 0 && (grants > 10 * seeds.Count || seeds.Count == 1) ? 0 : 1;
    }
}
