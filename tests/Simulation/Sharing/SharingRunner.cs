namespace LockActors.Simulation.Sharing;

/// <summary>Runs seeds of the <see cref="SharingSimulation"/>, and prints their findings and totals.</summary>
internal static class SharingRunner
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds)
    {
        var (grants, refusals, failures) = (0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new SharingSimulation(seed, hasTrail: seeds.Count == 1);
            if (await run.RunAsync() is { } finding)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}: {finding}\n{run.Trail}".TrimEnd());
                failures++;
            }

            grants += run.History.Attempts.Count(static each => each.Handle is not null);
            refusals += run.History.Attempts.Count(static each => each.IsRefused);
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {grants:N0} grants, {refusals:N0} refusals");
        var didEnough = grants > 5 * seeds.Count && refusals > seeds.Count;
        return failures == 0 && (didEnough || seeds.AreFew) ? 0 : 1;
    }
}
