using System.Diagnostics;

namespace LockActors.Bench.Harness;

/// <summary>Loads a system until the runtime has optimized its code. On busy cores that takes many seconds, and a part
/// of the machine meanwhile.</summary>
internal static class WarmUp
{
    /// <summary>A system is warm when its processes together compile for less than this part of the time.</summary>
    private const double WarmShare = 0.05;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(2);

    /// <param name="loadAsync">Loads the system for a time, and returns its seconds of compilation so far.</param>
    /// <param name="limit">After this time no further step begins.</param>
    /// <returns>Whether the system became warm within the limit.</returns>
    public static async Task<bool> RunAsync(string name, Func<TimeSpan, Task<double>> loadAsync, TimeSpan limit)
    {
        var begun = Stopwatch.GetTimestamp();
        var step = limit < Step ? limit : Step;
        var compiling = await loadAsync(step / 4);
        var isWarm = false;
        while (!isWarm && Stopwatch.GetElapsedTime(begun) < limit)
        {
            var before = compiling;
            compiling = await loadAsync(step);
            isWarm = compiling - before < WarmShare * step.TotalSeconds;
        }

        var seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        Console.Error.WriteLine($"  {name}: {(isWarm ? "warm" : "still compiling")} after {seconds:0} s");
        return isWarm;
    }
}
