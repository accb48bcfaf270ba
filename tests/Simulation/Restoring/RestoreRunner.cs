namespace LockActors.Simulation.Restoring;

/// <summary>Runs seeds of the <see cref="RestoreSimulation"/>, and prints their findings and totals.</summary>
internal static class RestoreRunner
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds)
    {
        var (grants, losses, prolonged, failures) = (0, 0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new RestoreSimulation(seed, hasTrail: seeds.Count == 1);
            if (await run.RunAsync() is { } finding)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}: {finding}\n{run.Trail}".TrimEnd());
                failures++;
            }

            grants += run.Checker.Grants;
            losses += run.Redis.Losses;
            prolonged += run.Redis.ProlongedLosses;
        }

        Console.WriteLine(
            $"{seeds.Count} runs, {failures} failed, {grants:N0} grants, {losses:N0} data losses, "
            + $"{prolonged:N0} with a prolonged grace period");
        var didEnough = grants > 10 * seeds.Count && (prolonged > 0 || seeds.MayMissRareCases) && prolonged < losses;
        return failures == 0 && (didEnough || seeds.AreFew) ? 0 : 1;
    }
}
