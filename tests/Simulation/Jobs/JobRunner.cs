namespace LockActors.Simulation.Jobs;

/// <summary>Runs seeds of the <see cref="JobSimulation"/>, and prints their findings and totals.</summary>
internal static class JobRunner
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds)
    {
        var total = new JobTally();
        var failures = 0;
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new JobSimulation(seed);
            var tally = await run.RunAsync();
            total.Add(tally);
            if (tally.Problems.Count > 0 && ++failures <= 5)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}, {run}: {string.Join(' ', tally.Problems.Take(3))}");
                Console.Write(seeds.Count == 1 ? $"{run.Ledger.Trail}\n" : "");
            }
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {total}");
        var didEnough = total[JobVerdict.Reported] > 0 && total[JobVerdict.Rerun] > 0;
        return failures == 0 && (didEnough || seeds.AreFew) ? 0 : 1;
    }
}
