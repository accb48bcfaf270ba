using LockActors.TestKit.Histories;

namespace LockActors.Simulation;

/// <summary>Runs a range of seeds of the simulation in a process whose thread pool has one thread, and names the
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
        var refusals = new RefusalReview(0, 0, []);
        for (var seed = seeds.First; seed <= seeds.Last && failures < 5; seed++)
        {
            var run = new SimulationRun(seed, isTold: seeds.Count == 1);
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
            var review = run.Log.Refusals;
            refusals = new(refusals.Checked + review.Checked, refusals.Excused + review.Excused, []);
        }

        Console.WriteLine($"{seeds.Count} runs, {steps:N0} events, {grants:N0} grants, {refusals}");
        var didEnough = grants > 10 * seeds.Count && refusals.Checked > seeds.Count;
        return failures == 0 && (didEnough || seeds.Count == 1) ? 0 : 1;
    }
}
