namespace LockActors.Simulation.Swarm;

/// <summary>Runs seeds of the <see cref="World"/>, and prints their findings.</summary>
internal static class SwarmRunner
{
    /// <summary>Runs a range, each seed with its own switches.</summary>
    /// <returns>The exit code.</returns>
    public static Task<int> RunAsync(Seeds seeds) => RunAsync(seeds, SwarmSettings.Of);

    /// <summary>Runs a range. It prints a line for each finding, then the use of each excuse, and then the totals.
    /// </summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds, Func<int, SwarmSettings> settingsOf)
    {
        if (seeds.Count == 1)
        {
            return await ExplainAsync(settingsOf(seeds.First));
        }

        var excuses = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var (failures, grants, refusals) = (0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var report = await new World(settingsOf(seed), hasTrail: false).RunAsync();
            PrintFindings(seed, report);
            failures += report.Findings.Count > 0 ? 1 : 0;
            grants += report.Grants;
            refusals += report.Refusals;
            foreach (var (excuse, uses) in report.Excuses)
            {
                excuses[excuse.Name] = excuses.GetValueOrDefault(excuse.Name) + uses;
            }
        }

        foreach (var (name, uses) in excuses)
        {
            Console.WriteLine($"excuse {name} {uses}");
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {grants:N0} grants, {refusals:N0} refusals");
        var didEnough = grants > 3 * seeds.Count && refusals > 0;
        return failures == 0 && (didEnough || seeds.AreFew) ? 0 : 1;
    }

    /// <summary>Runs one seed, and prints every call, answer and store change.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> ExplainAsync(SwarmSettings settings)
    {
        var world = new World(settings, hasTrail: true);
        var report = await world.RunAsync();
        Console.WriteLine(world.Trail);
        PrintFindings(settings.Seed, report);
        return Conclude(settings, report);
    }

    /// <summary>Prints the smallest run for each finding of a seed.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> ShrinkAsync(SwarmSettings settings)
    {
        var report = await new World(settings, hasTrail: false).RunAsync();
        foreach (var (rule, text) in report.Findings)
        {
            var smallest = (Settings: settings, Finding: text);
            while (await FindSmallerAsync(smallest.Settings, rule) is { } smaller)
            {
                smallest = smaller;
            }

            Console.WriteLine($"smallest run: {smallest.Settings}\n  {smallest.Finding}");
        }

        return report.Findings.Count == 0 ? Conclude(settings, report) : 1;
    }

    /// <summary>Runs a range forwards and then backwards, and prints the first difference between the two runs of each
    /// seed. A run must not depend on those before it.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> CompareAsync(Seeds seeds)
    {
        var trails = new Stack<string[]>();
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            trails.Push(await TrailOfAsync(seed));
        }

        var differing = 0;
        for (var seed = seeds.Last; seed >= seeds.First; seed--)
        {
            var pairs = trails.Pop().Zip(await TrailOfAsync(seed));
            if (pairs.FirstOrDefault(static pair => pair.First != pair.Second) is ({ } first, { } second))
            {
                Console.WriteLine($"seed {seed} differs:\n  {first}\n  {second}");
                differing++;
            }
        }

        Console.WriteLine($"{seeds.Count} seeds, {differing} differ");
        return differing == 0 ? 0 : 1;
    }

    /// <summary>The trail of a seed. It hides the ids, so its last line shows how many events and ids the run had.
    /// </summary>
    private static async Task<string[]> TrailOfAsync(int seed)
    {
        var world = new World(SwarmSettings.Of(seed), hasTrail: true);
        await world.RunAsync();
        return [.. $"{world.Trail}".Split('\n'), $"{world.Simulator.Steps} events, next id {RandomBits.Next()}"];
    }

    /// <summary>Names the switches, because the seed alone repeats only a run with its own.</summary>
    /// <returns>The exit code.</returns>
    private static int Conclude(SwarmSettings settings, RunReport report)
    {
        Console.WriteLine($"{report.Findings.Count} finding(s) in the run {settings}");
        return report.Findings.Count == 0 ? 0 : 1;
    }

    /// <summary>Turns each switch off in turn, and leaves it off if the finding remains.</summary>
    /// <returns>Null if the finding needs every switch.</returns>
    private static async Task<(SwarmSettings Settings, string Finding)?> FindSmallerAsync(
        SwarmSettings settings, Rule rule)
    {
        (SwarmSettings Settings, string Finding)? smaller = null;
        foreach (var part in settings.Switches.Reverse())
        {
            var candidate = (smaller?.Settings ?? settings).Without(part);
            if ((await new World(candidate, hasTrail: false).RunAsync()).Findings.TryGetValue(rule, out var finding))
            {
                smaller = (candidate, finding);
            }
        }

        return smaller;
    }

    private static void PrintFindings(int seed, RunReport report)
    {
        foreach (var (rule, text) in report.Findings)
        {
            Console.WriteLine(new FindingLine(seed, rule, text));
        }
    }
}
