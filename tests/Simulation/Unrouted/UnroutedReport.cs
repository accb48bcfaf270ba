namespace LockActors.Simulation.Unrouted;

/// <summary>Runs a range of seeds, and prints how many have each kind of finding. One seed alone prints its trail.
/// </summary>
internal static class UnroutedReport
{
    private const int MostListedSeeds = 5;

    /// <param name="listsAll">Whether to print the findings of every seed, and not only of the first five.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds, bool listsAll)
    {
        var (grants, failures) = (0, 0);
        var found = new List<(FindingKind Kind, int Seed)>();
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new UnroutedSimulation(seed, hasTrail: seeds.Count == 1);
            await run.RunAsync();
            grants += run.Holds.Count;
            found.AddRange(run.Findings.ByKind.Keys.Select(kind => (kind, seed)));
            Console.Write(run.Trail is null ? "" : $"{run.Settings}\n{run.Trail}\n");
            if (run.Findings.ByKind.Count > 0 && (++failures <= MostListedSeeds || listsAll))
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}:\n  {string.Join("\n  ", run.Findings.ByKind.Values)}");
            }
        }

        foreach (var kind in found.GroupBy(static one => one.Kind, static one => one.Seed).OrderBy(static k => k.Key))
        {
            Console.WriteLine($"{kind.Key}: {kind.Count()} seeds, as {string.Join(' ', kind.Take(MostListedSeeds))}");
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {grants:N0} grants");
        return failures == 0 && (grants > 3 * seeds.Count || seeds.Count == 1) ? 0 : 1;
    }
}
