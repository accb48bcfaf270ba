using LockActors.Bench.Report;
using LockActors.TestKit;

namespace LockActors.Bench.Overload;

/// <summary>Two silos get more acquires than they can serve, while other grains hold locks.</summary>
internal static class OverloadBench
{
    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var table = new Table(
            "served/s", "of capacity", "served", "failed", "seconds", $"lost of {Holders.Count}, TTL 10 s",
            $"lost of {Holders.Count}, TTL 30 s", "losses logged", "that no caller had");
        foreach (var (store, masters) in new[] { ("one Redis", 1), ("Redlock of three", 3) })
        {
            foreach (var build in TrialProcess.BuildsOf(options))
            {
                await using var first = await RedisServer.StartAsync();
                await using var second = masters > 1 ? await RedisServer.StartAsync() : null;
                await using var third = masters > 2 ? await RedisServer.StartAsync() : null;
                string[] addresses =
                    [.. new[] { first, second, third }.OfType<RedisServer>().Select(static each => each.EndPoint)];
                using var silos =
                    await TrialProcess.StartAsync(build, new(TrialKind.Overload, addresses), cancellationToken);
                var title = options.Release is null ? store : $"{store}, {TrialProcess.NameOf(build)}";
                await AddRowsAsync(table, title, silos, options);
            }
        }

        Console.WriteLine(table);
    }

    private static async Task AddRowsAsync(Table table, string title, TrialProcess silos, RunOptions options)
    {
        var seconds = options.Duration.TotalSeconds;
        await silos.MeasureAsync(new(options.WarmUp.TotalSeconds));
        var best = await silos.MeasureAsync(new(seconds));
        Add($"**{title}**: capacity", best);

        var crowd = options.Keys ?? 60_000;
        Add($"{crowd:N0} grains at once", await silos.MeasureAsync(new(Count: crowd)));
        foreach (var factor in (int[])[1, 3, 10])
        {
            Add($"{factor} × capacity", await silos.MeasureAsync(new(seconds, (int)Math.Ceiling(factor * best.Rate))));
        }

        void Add(string name, Outcome row) => table.Add(
            name, $"{row.Rate:N0}", $"{row.Rate / best.Rate:0.00}", $"{row.Served:N0}", $"{row.Failed:N0}",
            $"{row.Seconds:0.0}", $"{row.Lost}", $"{row.LostWithDefaultTtl}", $"{row.Warnings}",
            $"{row.FalseWarnings}");
    }
}
