namespace LockActors.Simulation.CatchingUp;

/// <summary>Runs seeds of the <see cref="CatchUpSimulation"/>, and prints their findings and totals.</summary>
internal static class CatchUpRunner
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds)
    {
        var (tally, failures) = (new CatchUpTally(), 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            if (await new CatchUpSimulation(seed, tally).RunAsync() is not { } finding)
            {
                continue;
            }

            Console.WriteLine($"{Seeds.Repeat(seed)}: {finding}");
            failures++;
            if (seeds.Count == 1)
            {
                var again = new CatchUpSimulation(seed, new CatchUpTally(), explained: finding);
                await again.RunAsync();
                Console.WriteLine(again.Trail);
            }
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {tally}");
        var didEnough = tally.Admissions > seeds.Count && tally.Copied > seeds.Count;
        return failures == 0 && (didEnough || seeds.AreFew) ? 0 : 1;
    }
}
