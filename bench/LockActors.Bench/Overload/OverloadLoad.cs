using System.Diagnostics;
using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Grains that acquire new keys, beside other grains that hold locks.</summary>
internal static class OverloadLoad
{
    public const int Holders = 500;

    private const int Callers = 128;

    private static readonly TimeSpan HolderTtl = TimeSpan.FromSeconds(10);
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
}
