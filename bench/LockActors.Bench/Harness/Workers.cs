using System.Diagnostics;
using LockActors.Bench.Systems;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>Runs the workers of a scenario.</summary>
internal static class Workers
{
    public static async Task<Measured> RunAsync(Scenario scenario, ILockTaker taker, TimeSpan duration)
    {
        taker.Prepare(scenario);

        // The keys of a run are no other run's.
        var run = Guid.NewGuid().ToString("N")[..8];
        using var hold = scenario.HoldMs > 0 ? new PreciseDelay(TimeSpan.FromMilliseconds(scenario.HoldMs)) : null;
        var all = Enumerable.Range(0, scenario.Workers)
            .Select(number => new Worker(scenario, taker, hold, run, number)).ToArray();
        GC.Collect();
        var cpu = Environment.CpuUsage.TotalTime.TotalSeconds;
        var allocated = GC.GetTotalAllocatedBytes(precise: true);
        var begun = Stopwatch.GetTimestamp();
        var end = begun + (long)(duration.TotalSeconds * Stopwatch.Frequency);
        await Task.WhenAll(all.Select(worker => worker.RunAsync(end)));
        var seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        allocated = GC.GetTotalAllocatedBytes(precise: true) - allocated;
        cpu = Environment.CpuUsage.TotalTime.TotalSeconds - cpu;
        return Sum(all, seconds, cpu, allocated);
    }

    private static Measured Sum(Worker[] all, double seconds, double cpu, long allocated)
    {
        var pairs = new Waits();
        foreach (var worker in all)
        {
            pairs.Add(worker.Pairs);
        }

        return new Measured
        {
            Pairs = pairs.Count,
            Seconds = seconds,
            Longest = Microseconds(pairs.Longest),
            P50 = Microseconds(pairs.Quantile(0.5)),
            P99 = Microseconds(pairs.Quantile(0.99)),
            Cpu = cpu,
            Allocated = allocated,
        };
    }

    private static double Microseconds(long ticks) => ticks * 1e6 / Stopwatch.Frequency;
}
