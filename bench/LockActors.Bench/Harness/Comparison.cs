using LockActors.Bench.Processes;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Harness;

/// <summary>Runs scenarios in rounds in which the systems take turns, and reports progress on standard error. A
/// system's processes stay from its first scenario until this object is disposed.</summary>
internal sealed class Comparison(RunOptions options, CancellationToken cancellationToken) : IAsyncDisposable
{
    /// <summary>For how long a new process is measured.</summary>
    public static readonly TimeSpan ColdTime = TimeSpan.FromSeconds(5);

    /// <summary>More than the 500 idle grains that a silo keeps. After so many new keys, a round deactivates as many
    /// grains as it activates.</summary>
    private const int LeadInPairsPerSilo = 750;

    /// <summary>The shortest unmeasured load before a round. It outlasts the cache of the server's metrics.</summary>
    private static readonly TimeSpan LeadIn = TimeSpan.FromSeconds(0.5);

    private readonly Dictionary<Contender, Deployment> _deployments = [];

    public async Task<ILookup<Contender, Round>> RunAsync(Scenario scenario, IReadOnlyList<Contender> contenders)
    {
        await WarmUpAsync(scenario, contenders);
        var rounds = new List<Round>();
        for (var number = 1; number <= options.Rounds; number++)
        {
            foreach (var contender in contenders)
            {
                var deployment = _deployments[contender];
                await LeadInAsync(deployment, scenario);
                rounds.Add(await Round.MeasureAsync(deployment, scenario, options.Duration));
                Console.Error.WriteLine($"  round {number}: {Describe(rounds[^1])}");
            }
        }

        return rounds.ToLookup(static round => round.Contender);
    }

    /// <summary>Measures the first seconds of new processes in each round, without a warm-up or a lead-in.</summary>
    public async Task<ILookup<Contender, Round>> RunColdAsync(Scenario scenario, IReadOnlyList<Contender> contenders)
    {
        Console.Error.WriteLine($"{scenario.Name}, cold");
        var rounds = new List<Round>();
        for (var number = 1; number <= options.Rounds; number++)
        {
            foreach (var contender in contenders)
            {
                await using var deployment = await Deployment.StartAsync(contender, options.Server, cancellationToken);
                rounds.Add(await Round.MeasureAsync(deployment, scenario, ColdTime));
                Console.Error.WriteLine($"  round {number}: {Describe(rounds[^1])}");
            }
        }

        return rounds.ToLookup(static round => round.Contender);
    }

    /// <summary>The bytes that the first client process of a system uses after a full collection.</summary>
    public async Task<long> ReadHeapAsync(Contender contender) =>
        (await _deployments[contender].AskAsync(Work.Collect)).Heap;

    public async ValueTask DisposeAsync()
    {
        foreach (var deployment in _deployments.Values)
        {
            await deployment.DisposeAsync();
        }
    }

    /// <summary>Starts the systems that do not run yet, and warms up each.</summary>
    private async Task WarmUpAsync(Scenario scenario, IReadOnlyList<Contender> contenders)
    {
        Console.Error.WriteLine(scenario.Name);
        foreach (var contender in contenders)
        {
            if (!_deployments.TryGetValue(contender, out var deployment))
            {
                deployment = await Deployment.StartAsync(contender, options.Server, cancellationToken);
                _deployments.Add(contender, deployment);
            }

            // Every silo compiles the same code again, on the same cores.
            var limit = options.WarmUp * Math.Max(1, (Math.Max(contender.Silos, scenario.Processes) + 3) / 4.0);
            await WarmUp.RunAsync(contender.Name, time => LoadAsync(deployment, time), limit);
        }

        async Task<double> LoadAsync(Deployment deployment, TimeSpan time)
        {
            await deployment.RunAsync(scenario, time);
            return (await deployment.ReadMetricsAsync()).Compiling;
        }
    }

    private static async Task LeadInAsync(Deployment deployment, Scenario scenario)
    {
        // The grains of recurring keys may have been deactivated while the other systems had their turns.
        var least = scenario.HasRecurringKeys && (deployment.Contender is { Silos: > 0 } or { Kind: Kind.Grains })
            ? 2 * scenario.KeyCount
            : LeadInPairsPerSilo * deployment.Contender.Silos;
        var pairs = 0L;
        do
        {
            pairs += Measured.Sum(await deployment.RunAsync(scenario, LeadIn)).Pairs;
        }
        while (pairs < least);
    }

    private static string Describe(Round round) => $"{round.PairsPerSecond,7:N0} pairs/s  {round.Contender.Name}"
        + (round.Foreign > ForeignLoad.Tolerable ? $"  (other programs took {round.Foreign:0%} of the machine)" : "");
}
