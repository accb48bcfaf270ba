using LockActors.Bench.Harness;
using LockActors.TestKit;

namespace LockActors.Upgrade.HeldCost;

/// <summary>The share of one core that each process of a system has used.</summary>
internal sealed record ProcessorShares(double Client, double Redis, double[] Silos)
{
    public double Total => Client + Redis + Silos.Sum();

    public static async Task<ProcessorShares> MeasureAsync(RunningCluster cluster, RedisServer[] masters, TimeSpan time)
    {
        var before = await ReadSecondsAsync();
        var started = TimeProvider.System.GetTimestamp();
        await Task.Delay(time, TimeProvider.System);
        var after = await ReadSecondsAsync();
        var elapsed = TimeProvider.System.GetElapsedTime(started).TotalSeconds;
        double[] shares = [.. after.Zip(before, (last, first) => (last - first) / elapsed)];
        return new(Redis: shares[0], Client: shares[1], Silos: shares[2..]);

        async Task<double[]> ReadSecondsAsync() =>
        [
            (await RedisTotals.ReadAsync(masters)).Cpu,
            SecondsOf(cluster.Caller),
            .. cluster.Members.Select(static silo => SecondsOf(silo.Child)),
        ];
    }

    public string ToCells()
    {
        var silos = string.Join(" + ", Silos.Select(static share => $"{share:0.0%}"));
        return $"{Client:0.0%} | {silos} | {Redis:0.0%} | {Total:0.0%}";
    }

    private static double SecondsOf(ChildProcess child)
    {
        child.Process.Refresh();
        return child.Process.TotalProcessorTime.TotalSeconds;
    }
}
