using System.Diagnostics;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Report;
using LockActors.TestKit;

namespace LockActors.Bench.Overload;

/// <summary>Acquires that keep many calls in flight without overloading anything, because a node hangs or Redis is
/// distant. The acquire gates should refuse none of the free keys on healthy nodes.</summary>
internal static class GatesBench
{
    /// <summary>On two cores, the JIT compiler itself overloads a new silo for about this long.</summary>
    private const double WarmUpSeconds = 15;
    private const double BeforeSeconds = 3;
    private const double HangSeconds = 10;

    /// <summary>The pause before a burst, so that it gains nothing from the limit that the last one reached.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(0.5);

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

        foreach (var build in builds)
        {
            await BurstAsync("without a silo", build, TrialKind.BurstInProcess, keys: 8_000, delayMs: 20);
        }

        foreach (var build in builds)
        {
            await BurstAsync("on a silo", build, TrialKind.BurstOnSilo, keys: 3_000, delayMs: 50);
        }

        Console.WriteLine(table);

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
            Add(name, build, $"{before.MedianMs:N1}", [during]);
        }

        async Task BurstAsync(string where, Release? build, TrialKind kind, int keys, int delayMs)
        {
            await using var redis = await RedisServer.StartAsync();
            using var proxy = new DelayingProxy(redis.EndPoint, TimeSpan.FromMilliseconds(delayMs));
            using var process = await TrialProcess.StartAsync(build, new(kind, [proxy.EndPoint]), cancellationToken);
            await process.MeasureAsync(new(Count: 1));
            var first = await process.MeasureAsync(new(Count: keys));
            for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalSeconds < WarmUpSeconds;)
            {
                await process.MeasureAsync(new(Count: keys));
            }

            var bursts = new List<Outcome>();
            while (bursts.Count < options.Rounds)
            {
                await Task.Delay(Rest, cancellationToken);
                bursts.Add(await process.MeasureAsync(new(Count: keys)));
            }

            var name = $"{keys:N0} keys {where}, Redis {delayMs} ms away";
            Add($"{name}, cold process", build, "", [first]);
            Add($"{name}, {options.Rounds} warm bursts", build, "", bursts);
        }

        void Add(string name, Release? build, string before, List<Outcome> outcomes) => table.Add(
            options.Release is null ? name : $"{name}: {TrialProcess.NameOf(build)}",
            $"{outcomes.Sum(static each => each.Served):N0}",
            $"{outcomes.Sum(static each => each.Failed):N0}",
            before,
            $"{outcomes.Median(static each => each.MedianMs):N1}");
    }

    private static async Task FreezeAsync(RedisServer shard)
    {
        await shard.FreezeAsync();
        await Task.Delay(TimeSpan.FromSeconds(HangSeconds));
        await shard.ThawAsync();
    }
}
