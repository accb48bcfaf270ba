using System.Diagnostics;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Harness;

/// <summary>Runs the workers of a scenario.</summary>
internal static class Workers
{
    public static async Task<Measured> RunAsync(Scenario scenario, ILockTaker taker, TimeSpan duration)
    {
        // The keys of a run are no other run's.
        var run = Guid.NewGuid().ToString("N")[..8];
        using var hold = scenario.HoldMs > 0 ? new PreciseDelay(TimeSpan.FromMilliseconds(scenario.HoldMs)) : null;
        var all = Enumerable.Range(0, scenario.Workers)
            .Select(number => new Worker(scenario, taker, hold, $"{run}/{number}")).ToArray();
        GC.Collect();
        var (others, own) = (Descendants.Cpu(), Environment.CpuUsage.TotalTime.TotalSeconds);
        var allocated = GC.GetTotalAllocatedBytes(precise: true);
        var begun = Stopwatch.GetTimestamp();
        var end = begun + (long)(duration.TotalSeconds * Stopwatch.Frequency);
        await Task.WhenAll(all.Select(worker => worker.RunAsync(end)));
        var seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        allocated = GC.GetTotalAllocatedBytes(precise: true) - allocated;
        own = Environment.CpuUsage.TotalTime.TotalSeconds - own;
        return Sum(all, seconds, own + Descendants.Cpu() - others, allocated);
    }

    private static Measured Sum(Worker[] all, double seconds, double cpu, long allocated)
    {
        var waits = new Waits();
        var pairs = new Waits();
        foreach (var worker in all)
        {
            waits.Add(worker.Acquires);
            pairs.Add(worker.Pairs);
        }

        return new Measured
        {
            Pairs = waits.Count,
            Seconds = seconds,
            P50 = Microseconds(waits.Quantile(0.5)),
            P99 = Microseconds(waits.Quantile(0.99)),
            Longest = Microseconds(waits.Longest),
            PairP50 = Microseconds(pairs.Quantile(0.5)),
            PairP99 = Microseconds(pairs.Quantile(0.99)),
            Jain = (double)waits.Count * waits.Count
                / (all.Length * all.Sum(static worker => (double)worker.Pairs.Count * worker.Pairs.Count)),
            Cpu = cpu,
            Allocated = allocated,
        };
    }

    private static double Microseconds(long ticks) => ticks * 1e6 / Stopwatch.Frequency;
}
