using LockActors.Contracts;
using StackExchange.Redis;

namespace LockActors.Bench.Overload;

/// <summary>New keys at a fixed rate, of which some are on a node that may hang. Only the healthy keys are counted.
/// </summary>
internal static class HangLoad
{
    /// <summary>The first hash slot of the last of three shards.</summary>
    private const int FirstHungSlot = 2 * 16_384 / 3;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(4);

    /// <summary>Spreads the keys over three shards. The parent process freezes the last one.</summary>
    public static Task<Outcome> OnShardsAsync(LocalSilos silos, IConnectionMultiplexer cluster, Step step) =>
        RunAsync(silos, step, static () => $"{Guid.NewGuid()}", key => cluster.HashSlot($"lock:{key}") < FirstHungSlot);

    /// <summary>Gives every second key the prefix whose grains hang.</summary>
    public static Task<Outcome> OnSilosAsync(LocalSilos silos, Step step)
    {
        if (step.Hangs)
        {
            silos.HangFor(TimeSpan.FromSeconds(step.Seconds));
        }

        var number = 0;
        return RunAsync(
            silos,
            step,
            () => $"{(number++ % 2 == 0 ? LocalSilos.HungPrefix : "")}{Guid.NewGuid()}",
            static key => !key.StartsWith(LocalSilos.HungPrefix, StringComparison.Ordinal));
    }

    private static async Task<Outcome> RunAsync(
        LocalSilos silos, Step step, Func<string> nextKey, Func<string, bool> isHealthy)
    {
        var (grains, healthy, hung) = (silos.Grains, new AcquireTally(), new AcquireTally());
        await FixedRate.RunAsync(step.Count, TimeSpan.FromSeconds(step.Seconds), Tick, () =>
        {
            var key = nextKey();
            var tally = isHealthy(key) ? healthy : hung;
            return tally.TakeAsync(() => grains.GetGrain<ILockGrain>(key).AcquireAsync(Wait));
        });
        return healthy.Summarize();
    }
}
