using LockActors.Bench.Processes;
using LockActors.Bench.Report;
using LockActors.TestKit;

namespace LockActors.Bench.Overload;

/// <summary>Acquires that keep many calls in flight without overloading anything, because a node hangs or Redis is
/// distant. The acquire gates should refuse none of the free keys on healthy nodes.</summary>
internal static class GatesBench
{
    /// <summary>On two cores, the JIT compiler itself overloads a new silo for about this long.</summary>
    public const double WarmUpSeconds = 15;

    private const double BeforeSeconds = 3;
    private const double HangSeconds = 10;

    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var builds = TrialProcess.BuildsOf(options);
        var table = new Table("served", "failed", "median ms before the hang", "median ms");
        foreach (var build in builds)
        {
            await using var cluster = await RedisCluster.StartAsync();
            var trial = new Trial(TrialKind.HungShard, [cluster.ConnectionString]);
            await HangAsync("One of three shards hangs", build, trial, 600, cluster.Servers[^1]);
        }

        foreach (var build in builds)
        {
            await using var redis = await RedisServer.StartAsync();
            await HangAsync("One of two silos hangs", build, new(TrialKind.HungSilo, [redis.EndPoint]), 2_000, null);
        }

        Console.WriteLine(table);
        await BurstsBench.RunAsync(options, cancellationToken);

        async Task HangAsync(string name, Release? build, Trial trial, int perSecond, RedisServer? shard)
        {
            using var process = await TrialProcess.StartAsync(build, trial, cancellationToken);

            // The warm-up begins at half the rate, which a cold silo can serve.
            await process.MeasureAsync(new(WarmUpSeconds - (2 * BeforeSeconds), perSecond / 2));
            await process.MeasureAsync(new(BeforeSeconds, perSecond));
            var before = await process.MeasureAsync(new(BeforeSeconds, perSecond));
            var frozen = shard is null ? Task.CompletedTask : FreezeAsync(shard);
            var during = await process.MeasureAsync(new(HangSeconds, perSecond, Hangs: true));
            await frozen;
            table.Add(
                options.Release is null ? name : $"{name}: {TrialProcess.NameOf(build)}",
                $"{during.Served:N0}",
                $"{during.Failed:N0}",
                $"{before.MedianMs:N1}",
                $"{during.MedianMs:N1}");
        }
    }

    private static async Task FreezeAsync(RedisServer shard)
    {
        await shard.FreezeAsync();
        await Task.Delay(TimeSpan.FromSeconds(HangSeconds));
        await shard.ThawAsync();
    }
}
