using System.Diagnostics;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Report;
using LockActors.TestKit;

namespace LockActors.Bench.Overload;

/// <summary>Many free keys at once, on a distant Redis.</summary>
/// <remarks>A burst takes nearly its whole wait, so a slightly slower process fails many more acquires. Each round
/// therefore has new processes, and the builds take turns to be first.</remarks>
internal static class BurstsBench
{
    private const int WarmBursts = 3;

    /// <summary>The pause before a burst, so that it gains nothing from the limit that the last one reached.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(0.5);

    private static readonly Burst[] Bursts =
    [
        new("without a silo", TrialKind.BurstInProcess, Keys: 8_000, DelayMs: 20),
        new("on a silo", TrialKind.BurstOnSilo, Keys: 3_000, DelayMs: 50),
    ];

    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var builds = TrialProcess.BuildsOf(options);
        var table = new Table("served", "failed", "failed in each process", "median ms");
        foreach (var burst in Bursts)
        {
            var runs = new List<Run>();
            for (var round = 0; round < options.Rounds; round++)
            {
                foreach (var build in round % 2 == 0 ? builds : builds.Reverse())
                {
                    runs.Add(await MeasureAsync(burst, build, cancellationToken));
                }
            }

            foreach (var ofBuild in runs.GroupBy(static run => run.Build))
            {
                var name = $"{burst.Keys:N0} keys {burst.Where}, Redis {burst.DelayMs} ms away, {ofBuild.Key}";
                Add($"{name}: cold", [.. ofBuild.Select(static run => new[] { run.Cold })]);
                Add($"{name}: warm", [.. ofBuild.Select(static run => run.Warm)]);
            }
        }

        Console.WriteLine(table);

        void Add(string name, Outcome[][] byProcess)
        {
            var all = byProcess.SelectMany(static outcomes => outcomes).ToList();
            table.Add(
                name,
                $"{all.Sum(static each => each.Served):N0}",
                $"{all.Sum(static each => each.Failed):N0}",
                string.Join(" ", byProcess.Select(static outcomes => outcomes.Sum(static each => each.Failed))),
                $"{all.Median(static each => each.MedianMs):N0}");
        }
    }

    private static async Task<Run> MeasureAsync(Burst burst, Release? build, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.StartAsync();
        using var proxy = new DelayingProxy(redis.EndPoint, TimeSpan.FromMilliseconds(burst.DelayMs));
        using var process = await TrialProcess.StartAsync(build, new(burst.Kind, [proxy.EndPoint]), cancellationToken);
        await process.MeasureAsync(new(Count: 1));
        var cold = await process.MeasureAsync(new(Count: burst.Keys));
        for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalSeconds < GatesBench.WarmUpSeconds;)
        {
            await process.MeasureAsync(new(Count: burst.Keys));
        }

        var warm = new List<Outcome>();
        while (warm.Count < WarmBursts)
        {
            await Task.Delay(Rest, cancellationToken);
            warm.Add(await process.MeasureAsync(new(Count: burst.Keys)));
        }

        return new(TrialProcess.NameOf(build), cold, [.. warm]);
    }

    private sealed record Burst(string Where, TrialKind Kind, int Keys, int DelayMs);

    private sealed record Run(string Build, Outcome Cold, Outcome[] Warm);
}
