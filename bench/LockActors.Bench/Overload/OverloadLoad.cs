using System.Diagnostics;

namespace LockActors.Bench.Overload;

/// <summary>Grains that acquire new keys, beside other grains that hold locks.</summary>
internal static class OverloadLoad
{
    private const int Callers = 128;

    private static readonly TimeSpan ShortTtl = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AfterDefaultTtl = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BroadcastWait = TimeSpan.FromSeconds(10);

    public static Task<Outcome> RunAsync(LocalSilos silos, Step step)
    {
        var duration = TimeSpan.FromSeconds(step.Seconds);
        return step switch
        {
            { Count: 0 } => MeasureAsync(silos, Callers, Wait, load => load.LoopAsync(duration)),
            { Seconds: 0 } => MeasureAsync(silos, step.Count, BroadcastWait, static load => load.OnceAsync()),
            _ => MeasureAsync(silos, Callers, Wait, load => load.OfferAsync((double)step.Count / Callers, duration)),
        };
    }

    private static async Task<Outcome> MeasureAsync(
        LocalSilos silos, int callers, TimeSpan wait, Func<NewKeyLoad, Task> call)
    {
        var load = new NewKeyLoad(silos, wait);
        var crowd = await Crowd.GatherAsync(silos.Grains, callers, () => call(load));
        var brief = await Holders.StartAsync(silos, ShortTtl);
        var usual = await Holders.StartAsync(silos, ttl: null);

        var clock = Stopwatch.StartNew();
        await crowd.RunAsync();
        var seconds = clock.Elapsed.TotalSeconds;
        var lost = await Task.WhenAll(brief.ReleaseAsync(), usual.ReleaseAsync());

        // The lease of a failed acquire is logged only when it expires.
        await Task.Delay(load.Failed > 0 ? AfterDefaultTtl : TimeSpan.Zero);
        var logged = silos.Losses.Take();
        return new(load.Served, load.Failed, seconds, lost[0])
        {
            LostWithDefaultTtl = lost[1],
            Warnings = logged.Length,
            FalseWarnings = logged.Count(
                key => !key.StartsWith(Holders.Prefix, StringComparison.Ordinal) && !load.HasHeld(key)),
        };
    }
}
