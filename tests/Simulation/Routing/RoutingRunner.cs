namespace LockActors.Simulation.Routing;

/// <summary>Runs seeds of the <see cref="RoutingSimulation"/>, and prints their findings and totals.</summary>
internal static class RoutingRunner
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Seeds seeds)
    {
        var (calls, detoured, failures) = (0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new RoutingSimulation(seed);
            if (await run.RunAsync() is { } finding)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}, {run}: {finding}");
                failures++;
            }

            calls += run.Calls;
            detoured += run.Cluster.RelayedCalls;
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {calls:N0} calls, {detoured:N0} on a detour");
        return failures == 0 && (detoured > 10 * seeds.Count || seeds.AreFew) ? 0 : 1;
    }
}
