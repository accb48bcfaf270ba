using System.Diagnostics;

namespace LockActors.Bench.Overload;

/// <summary>An open-loop load: it starts calls at a fixed rate, whether or not earlier ones have ended.</summary>
internal static class FixedRate
{
    /// <param name="tick">The pause before each group of calls.</param>
    public static async Task RunAsync(double perSecond, TimeSpan duration, TimeSpan tick, Func<Task> call)
    {
        var started = new List<Task>();
        for (var clock = Stopwatch.StartNew(); started.Count < perSecond * duration.TotalSeconds;)
        {
            await Task.Delay(tick);
            var due = perSecond * Math.Min(clock.Elapsed.TotalSeconds, duration.TotalSeconds);
            while (started.Count < due)
            {
                started.Add(call());
            }
        }

        await Task.WhenAll(started);
    }
}
