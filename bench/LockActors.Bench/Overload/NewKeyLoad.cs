using System.Diagnostics;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Acquires and releases a new key each time, and counts the outcomes.</summary>
internal sealed class NewKeyLoad(LocalSilos silos, TimeSpan wait)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    private int _served;
    private int _failed;

    public int Served => _served;

    public int Failed => _failed;

    public Task OnceAsync() => OnceAsync(silos.LocalGrains);

    /// <summary>Starts each acquire when the previous one has ended.</summary>
    public async Task LoopAsync(TimeSpan duration)
    {
        var grains = silos.LocalGrains;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration;)
        {
            await OnceAsync(grains);
        }
    }

    /// <summary>Starts acquires at a fixed rate, whether or not earlier ones have ended.</summary>
    public Task OfferAsync(double perSecond, TimeSpan duration)
    {
        var grains = silos.LocalGrains;
        return FixedRate.RunAsync(perSecond, duration, Tick, () => OnceAsync(grains));
    }

    private async Task OnceAsync(IGrainFactory grains)
    {
        try
        {
            await using var held = await grains.GetGrain<ILockGrain>($"{Guid.NewGuid()}").AcquireAsync(wait);
            Interlocked.Increment(ref _served);
        }
        catch (LockException)
        {
            Interlocked.Increment(ref _failed);
        }
    }
}
