using System.Diagnostics;
using System.Globalization;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;

namespace LockActors.Bench;

/// <summary>The work that applications do, on one Redis without a server, beside DistributedLock.Redis and RedLock.net.
/// </summary>
internal static class ApplicationWork
{
    private static readonly Contender[] Peers = [new(Kind.DistributedLock, 1), new(Kind.RedLockNet, 1)];
    private static readonly Contender Ours = new(Kind.InProcess, 1);
    private static readonly Contender[] Systems = [.. Peers, Ours];

    private static readonly TimeSpan NetworkDelay = TimeSpan.FromMilliseconds(0.5);

    /// <summary>Long enough for a process to have compiled the code of its timers.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);

    private static readonly Scenario AtAFixedRate = new("500 new keys a second", KeyChoice.Fresh, 1) { Rate = 500 };

    private static readonly Scenario[] Scenarios =
    [
        new("Zipf, 64 workers in one process", KeyChoice.Zipf, 64, HoldMs: 1),
        new("Zipf, 64 workers in four processes", KeyChoice.Zipf, 16, HoldMs: 1) { Processes = 4 },
        new("one key, one worker in each of four processes", KeyChoice.Hot, 1, HoldMs: 1) { Processes = 4 },
        new("new keys, 64 workers", KeyChoice.Fresh, 64),
        new("new keys, one worker", KeyChoice.Fresh, 1),
        AtAFixedRate,
    ];

    /// <param name="options">The length and the number of rounds.</param>
    public static async Task RunAsync(RunOptions options)
    {
        Scenario[] delayed = [AtAFixedRate with { Name = "the same with 0.5 ms of delay to Redis" }];
        List<Round> rounds =
        [
            .. await Comparison.RunAsync(options, Systems, Scenarios, CancellationToken.None),
            .. await Comparison.RunAsync(options, Systems, delayed, CancellationToken.None, NetworkDelay),
        ];
        var firstLocks = await MeasureFirstLocksAsync(options.Rounds);
        var idle = await MeasureIdleAsync();

        Console.WriteLine($"| | {string.Join(" | ", Systems.Select(static one => one.Name.Split(',')[0]))} | ratio |");
        Console.WriteLine("|---|---:|---:|---:|---:|");
        foreach (var scenario in rounds.GroupBy(static round => round.Scenario))
        {
            PrintScenario(scenario.Key, scenario.ToLookup(static round => round.Contender));
        }

        PrintCost("**first lock of a process**, ms", "N0", system => Median(firstLocks[system]));
        PrintCost("**idle client**, ms of processor time a second", "0.0", system => idle[system]);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"\nOther programs took {Median(rounds.Select(static round => round.Foreign)):0%} of the machine."));
    }

    private static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return sorted[sorted.Length / 2];
    }

    private static void PrintScenario(Scenario scenario, ILookup<Contender, Round> rounds)
    {
        if (scenario.Rate > 0)
        {
            PrintCost($"**{scenario.Name}**: p50, ms", "0.00", Of(static round => round.Client.PairP50 / 1000));
        }
        else
        {
            var rate = Of(static round => round.PairsPerSecond);
            Print($"**{scenario.Name}**: pairs/s", "N0", rate, ratio: rate(Ours) / Peers.Max(rate));
        }

        PrintCost("p99, ms", "0.0", Of(static round => round.Client.PairP99 / 1000));
        if (scenario is { Keys: KeyChoice.Hot })
        {
            PrintCost("longest wait, ms", "N0", Of(static round => round.Client.Longest / 1000));
        }
        else if (scenario is { Keys: KeyChoice.Fresh, Workers: > 1 })
        {
            var commands = Of(static round => (double)round.RedisCommands / round.Client.Pairs);
            PrintCost("Redis commands a pair", "0.0", commands);
            PrintCost("KB a pair", "0.0", Of(static round => round.Client.Allocated / 1000.0 / round.Client.Pairs));
        }

        Func<Contender, double> Of(Func<Round, double> value) => system => Median(rounds[system].Select(value));
    }

    /// <summary>Prints a figure of which less is better. Its ratio is above 1 too if LockActors is ahead.</summary>
    private static void PrintCost(string name, string format, Func<Contender, double> cost) =>
        Print(name, format, cost, ratio: Peers.Min(cost) / cost(Ours));

    private static void Print(string name, string format, Func<Contender, double> value, double ratio)
    {
        var cells = Systems.Select(system => value(system).ToString(format, CultureInfo.InvariantCulture));
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"| {name} | {string.Join(" | ", cells)} | {ratio:0.00} |"));
    }

    /// <summary>Milliseconds from the start of a process until it holds a lock.</summary>
    private static async Task<ILookup<Contender, double>> MeasureFirstLocksAsync(int rounds)
    {
        var starts = new List<(Contender System, double Milliseconds)>();
        for (var round = 0; round < rounds; round++)
        {
            await using var fleet = new Fleet();

            // The first start also connects the fleet to Redis.
            await fleet.TryStartAsync(new Contender(Kind.Spin, 1), CancellationToken.None);
            foreach (var system in Systems)
            {
                var begun = Stopwatch.GetTimestamp();
                await fleet.TryStartAsync(system, CancellationToken.None);
                await fleet.AskAsync(system, Work.Hold, keys: 1, CancellationToken.None);
                starts.Add((system, Stopwatch.GetElapsedTime(begun).TotalMilliseconds));
            }
        }

        return starts.ToLookup(static start => start.System, static start => start.Milliseconds);
    }

    /// <summary>Milliseconds of processor time a second, of a client that has used one lock and holds none.</summary>
    private static async Task<Dictionary<Contender, double>> MeasureIdleAsync()
    {
        await using var fleet = new Fleet();
        foreach (var system in Systems)
        {
            await fleet.TryStartAsync(system, CancellationToken.None);
            await fleet.AskAsync(system, Work.Once, keys: 1, CancellationToken.None);
            await CpuOfAsync(system);
        }

        await Task.Delay(Settling);
        var before = await Task.WhenAll(Systems.Select(CpuOfAsync));
        await Task.Delay(Idle);
        var after = await Task.WhenAll(Systems.Select(CpuOfAsync));
        return Systems.Index().ToDictionary(
            static entry => entry.Item, entry => (after[entry.Index] - before[entry.Index]) * 1000 / Idle.TotalSeconds);

        async Task<double> CpuOfAsync(Contender system) =>
            (await fleet.AskAsync(system, Work.Usage, keys: 0, CancellationToken.None)).Client.Cpu;
    }
}
