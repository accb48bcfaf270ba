using System.Diagnostics;
using LockActors.Bench.Processes;

namespace LockActors.Bench.Harness;

/// <summary>Measures how much of the machine other programs take, from its creation on. No process of the benchmark
/// may end meanwhile.</summary>
internal sealed class ForeignLoad
{
    /// <summary>Above this share, figures are not worth publishing.</summary>
    public const double Tolerable = 0.1;

    private readonly long _begun = Stopwatch.GetTimestamp();
    private readonly double _before = ForeignSeconds();

    /// <summary>The share of all cores, from 0 to 1.</summary>
    public double Read() => Math.Max(0, ForeignSeconds() - _before)
        / (Stopwatch.GetElapsedTime(_begun).TotalSeconds * Environment.ProcessorCount);

    private static double ForeignSeconds() =>
        Machine.BusySeconds() - Descendants.Cpu() - Environment.CpuUsage.TotalTime.TotalSeconds;
}
