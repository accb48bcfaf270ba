using System.Diagnostics;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Sections;

/// <summary>The work that applications do, on one Redis without a server, beside DistributedLock.Redis and RedLock.net.
/// </summary>
internal sealed class ApplicationWork(RunOptions options, CancellationToken cancellationToken)
{
    /// <summary>In the order of the columns: the libraries, then LockActors.</summary>
    private static readonly Contender[] Systems =
        [Contender.DistributedLock, Contender.RedLockNet, Contender.InProcess];

    private static readonly TimeSpan NetworkDelay = TimeSpan.FromMilliseconds(0.5);

    /// <summary>The runtime compiles a method again after 30 calls and after 60, so the code of a timer that fires once
    /// a second is final after about a minute.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(70);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(15);

    private static readonly Scenario AtAFixedRate = new("500 new keys a second", KeyChoice.Fresh, 1) { Rate = 500 };

    private static readonly Scenario[] Contended =
    [
        new("Zipf, 64 workers in one process", KeyChoice.Zipf, 64, HoldMs: 1),
        new("Zipf, 64 workers in four processes", KeyChoice.Zipf, 16, HoldMs: 1) { Processes = 4 },
        new("one key, one worker in each of four processes", KeyChoice.Hot, 1, HoldMs: 1) { Processes = 4 },
    ];

    private readonly Table _table = new([.. Systems.Select(static system => system.Name), "ratio"]);
    private readonly List<Round> _measured = [];

    public async Task<Section> RunAsync()
    {
        await MeasureContendedKeysAsync();
        await MeasureNewKeysAsync();
        await MeasureWithDelayAsync();
        await MeasureFirstLocksAsync();
        await MeasureIdleAsync();
        return new Section(
            "Without a server",
            "One Redis. The ratio compares LockActors with the better library: above 1, LockActors is ahead.",
            _table,
            _measured.Median(static round => round.Foreign));
    }

    private async Task MeasureContendedKeysAsync()
    {
        await using var comparison = new Comparison(options, cancellationToken);
        foreach (var scenario in Contended)
        {
            AddScenario(scenario, await comparison.RunAsync(scenario, Systems), Systems);
        }
    }

    private async Task MeasureNewKeysAsync()
    {
        await using var comparison = new Comparison(options, cancellationToken);
        var rounds = await comparison.RunAsync(Scenario.NewKeys, [.. Systems, Contender.CoHosted]);
        AddScenario(Scenario.NewKeys, rounds, Systems);
        AddCost("Redis commands a pair", "0.0", system => rounds[system].PerPair(static one => one.Redis.Commands));
        AddCost("KB a pair", "0.0", system => rounds[system].PerPair(static round => round.Client.Allocated) / 1000);
        AddRate(
            $"{Scenario.NewKeys.Name}, silo in the same process",
            [.. Systems[..^1].Append(Contender.CoHosted).Select(system => rounds[system].Rate())]);
        foreach (var scenario in (Scenario[])[Scenario.NewKeysOneWorker, AtAFixedRate])
        {
            AddScenario(scenario, await comparison.RunAsync(scenario, Systems), Systems);
        }
    }

    private async Task MeasureWithDelayAsync()
    {
        Contender[] delayed = [.. Systems.Select(static system => system with { RedisDelay = NetworkDelay })];
        var scenario = AtAFixedRate with { Name = "the same with 0.5 ms of delay to Redis" };
        await using var comparison = new Comparison(options, cancellationToken);
        AddScenario(scenario, await comparison.RunAsync(scenario, delayed), delayed);
    }

    /// <summary>Milliseconds from the start of a process until it holds a lock.</summary>
    private async Task MeasureFirstLocksAsync()
    {
        Console.Error.WriteLine("first lock of a process");
        var times = Systems.ToDictionary(static system => system, static _ => new List<TimeSpan>());
        for (var round = 0; round < options.Rounds; round++)
        {
            foreach (var system in Systems)
            {
                await using var deployment = await Deployment.StartAsync(system, options.Server, cancellationToken);
                var begun = Stopwatch.GetTimestamp();
                await deployment.AskAsync(Work.Hold, keys: 1);
                times[system].Add(Stopwatch.GetElapsedTime(begun));
            }
        }

        AddCost(
            "**first lock of a process**, ms",
            "N0",
            system => times[system].Median(static time => time.TotalMilliseconds));
    }

    private async Task MeasureIdleAsync()
    {
        Console.Error.WriteLine("idle client");
        var costs = await Task.WhenAll(Systems.Select(MeasureIdleAsync));
        AddCost("**idle client**, ms of processor time a second", "0.0", costs);
    }

    /// <summary>Milliseconds of processor time a second, of a client that has used one lock and holds none.</summary>
    private async Task<double> MeasureIdleAsync(Contender system)
    {
        await using var deployment = await Deployment.StartAsync(system, options.Server, cancellationToken);
        await deployment.AskAsync(Work.Once, keys: 1);
        await deployment.AskAsync(Work.Usage);
        await Task.Delay(Settling, cancellationToken);
        var before = await deployment.AskAsync(Work.Usage);
        await Task.Delay(Idle, cancellationToken);
        var after = await deployment.AskAsync(Work.Usage);
        return (after.Cpu - before.Cpu) * 1000 / Idle.TotalSeconds;
    }

    private void AddScenario(Scenario scenario, ILookup<Contender, Round> rounds, Contender[] systems)
    {
        _measured.AddRange(rounds.SelectMany(static all => all));
        if (scenario.Rate > 0)
        {
            AddCost($"**{scenario.Name}**: p50, ms", "0.00", Medians(static round => round.Client.P50 / 1000));
        }
        else
        {
            AddRate(scenario.Name, Medians(static round => round.PairsPerSecond));
        }

        AddCost("p99, ms", "0.0", Medians(static round => round.Client.P99 / 1000));
        if (scenario.Keys == KeyChoice.Hot)
        {
            AddCost("longest wait, ms", "N0", Medians(static round => round.Client.Longest / 1000));
        }

        double[] Medians(Func<Round, double> figure) => [.. systems.Select(system => rounds[system].Median(figure))];
    }

    private void AddRate(string name, double[] rates) =>
        Add($"**{name}**: pairs/s", "N0", rates, ratio: rates[^1] / rates[..^1].Max());

    private void AddCost(string name, string format, Func<Contender, double> cost) =>
        AddCost(name, format, [.. Systems.Select(cost)]);

    /// <summary>Adds a figure of which less is better. Its ratio is above 1 too if LockActors is ahead.</summary>
    private void AddCost(string name, string format, double[] costs) =>
        Add(name, format, costs, ratio: costs[..^1].Min() / costs[^1]);

    private void Add(string name, string format, double[] figures, double ratio) =>
        _table.Add(name, [.. figures.Select(figure => figure.ToString(format, null)), $"{ratio:0.00}"]);
}
