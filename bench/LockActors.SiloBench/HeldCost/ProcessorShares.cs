using LockActors.Bench.Harness;
using LockActors.TestKit;

namespace LockActors.SiloBench.HeldCost;

/// <summary>The share of one core that each process of a system has used.</summary>
/// <param name="Compiling">The part of the total that JIT compilers have used.</param>
internal sealed record ProcessorShares(double Client, double Redis, double[] Silos, double Compiling)
{
    public double Total => Client + Redis + Silos.Sum();

    public static async Task<ProcessorShares> MeasureAsync(RunningCluster cluster, RedisServer[] masters, TimeSpan time)
    {
        var compilers = new CompilerTime(
            [cluster.Caller.Process.Id, .. cluster.Members.Select(static silo => silo.Child.Process.Id)]);
        var before = await ReadSecondsAsync();
        var started = TimeProvider.System.GetTimestamp();
        var end = RealTime.WaitAsync(time);
        while (await Task.WhenAny(end, RealTime.WaitAsync(CompilerTime.SampleInterval)) != end)
        {
            compilers.ReadSeconds();
        }

        var after = await ReadSecondsAsync();
        var elapsed = TimeProvider.System.GetElapsedTime(started).TotalSeconds;
        double[] shares = [.. after.Zip(before, (last, first) => (last - first) / elapsed)];
        return new(Redis: shares[0], Client: shares[1], Compiling: shares[2], Silos: shares[3..]);

        async Task<double[]> ReadSecondsAsync() =>
        [
            (await RedisTotals.ReadAsync(masters)).Cpu,
            SecondsOf(cluster.Caller),
            compilers.ReadSeconds(),
            .. cluster.Members.Select(static silo => SecondsOf(silo.Child)),
        ];
    }

    public string ToCells()
    {
        var silos = string.Join(" + ", Silos.Select(static share => $"{share:0.0%}"));
        return $"{Client:0.0%} | {silos} | {Redis:0.0%} | {Total:0.0%} | {Compiling:0.0%}";
    }

    private static double SecondsOf(ChildProcess child)
    {
        child.Process.Refresh();
        return child.Process.TotalProcessorTime.TotalSeconds;
    }
}
