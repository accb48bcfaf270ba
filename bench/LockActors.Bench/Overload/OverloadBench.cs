using System.Diagnostics;
using LockActors.Bench.Report;
using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Two silos get more acquires than they can serve, while other grains hold locks.</summary>
internal static class OverloadBench
{
    private const int Holders = 500;
    private const int Callers = 128;

    private static readonly TimeSpan HolderTtl = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BroadcastWait = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var table = new Table("served/s", "of capacity", "served", "failed", "seconds", $"locks lost of {Holders}");
        foreach (var (store, masters) in new[] { ("one Redis", 1), ("Redlock of three", 3) })
        {
            await using var silos = new TwoSilos();
            await silos.StartAsync(masters);
            await MeasureAsync(silos, Callers, Wait, load => load.LoopAsync(options.WarmUp));
            var best = await MeasureAsync(silos, Callers, Wait, load => load.LoopAsync(options.Duration));
            Add($"**{store}**: capacity", best);

            var crowd = options.Keys ?? 60_000;
            var broadcast = await MeasureAsync(silos, crowd, BroadcastWait, load => load.OnceAsync());
            Add($"{crowd:N0} grains at once", broadcast);
            foreach (var factor in (int[])[1, 3, 10])
            {
                var rate = factor * best.Rate / Callers;
                var offered = await MeasureAsync(silos, Callers, Wait, load => load.OfferAsync(rate, options.Duration));
                Add($"{factor} × capacity", offered);
            }

            void Add(string name, Outcome row)
            {
                cancellationToken.ThrowIfCancellationRequested();
                Console.Error.WriteLine($"{name}: {row}");
                table.Add(
                    name, $"{row.Rate:N0}", $"{row.Rate / best.Rate:0.00}", $"{row.Served:N0}", $"{row.Failed:N0}",
                    $"{row.Seconds:0.0}", $"{row.Lost}");
            }
        }

        Console.WriteLine(table);
    }

    private static async Task<Outcome> MeasureAsync(
        TwoSilos silos, int callers, TimeSpan wait, Func<NewKeyLoad, Task> call)
    {
        var load = new NewKeyLoad(silos, wait);
        var crowd = await Crowd.GatherAsync(silos.Grains, callers, () => call(load));
        var allHold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var (holding, lost) = (0, 0);
        var holders = (await Crowd.GatherAsync(silos.Grains, Holders, HoldAsync)).RunAsync();
        await allHold.Task.WaitAsync(TimeSpan.FromMinutes(2));

        var clock = Stopwatch.StartNew();
        await crowd.RunAsync();
        var seconds = clock.Elapsed.TotalSeconds;
        end.SetResult();
        await holders;
        return new(load.Served, load.Failed, seconds, lost);

        async Task HoldAsync()
        {
            await using var held = await silos.LocalGrains.GetGrain<ILockGrain>($"{Guid.NewGuid()}")
                .AcquireAsync(new AcquireOptions { Ttl = HolderTtl, Wait = TimeSpan.FromMinutes(2) });
            if (Interlocked.Increment(ref holding) == Holders)
            {
                allHold.SetResult();
            }

            await end.Task;
            Interlocked.Add(ref lost, held.IsHeld ? 0 : 1);
        }
    }

    private sealed record Outcome(int Served, int Failed, double Seconds, int Lost)
    {
        public double Rate => Served / Seconds;
    }
}
