using LockActors.Bench.Harness;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Micro;

/// <summary>One key with 1 ms of work, from grains and without a server, with each way to reuse a lease. The ratios
/// compare with DistributedLock.Redis under the same callers.</summary>
internal static class HotKeyBench
{
    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var table = new Table("pairs/s", "ratio", "longest wait, ms");
        await MeasureAsync("64 grains", 64, Kind.GrainsWithDistributedLock, Kind.Grains);
        await MeasureAsync("64 tasks, no server", 64, Kind.DistributedLock, Kind.InProcess);
        await MeasureAsync("one task, no server", 1, Kind.DistributedLock, Kind.InProcess);
        Console.WriteLine(table);

        async Task MeasureAsync(string callers, int count, Kind baseline, Kind lockActors)
        {
            Contender[] systems =
            [
                new($"**{callers}**: DistributedLock.Redis", baseline),
                new("LockActors", lockActors),
                new("LockActors, `MaxLocalHandoffs = 0`", lockActors) { Reuse = Reuse.None },
                new("LockActors, `KeepIdle`", lockActors) { Reuse = Reuse.Caching },
            ];
            await using var comparison = new Comparison(options, cancellationToken);
            var rounds = await comparison.RunAsync(new(callers, KeyChoice.Hot, count, HoldMs: 1), systems);
            foreach (var system in systems)
            {
                var rate = rounds[system].Rate();
                var longest = rounds[system].Median(static round => round.Client.Longest / 1000);
                table.Add(system.Name, $"{rate:N0}", $"{rate / rounds[systems[0]].Rate():0.00}", $"{longest:N0}");
            }
        }
    }
}
