using System.Diagnostics;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Acquires and releases a new key each time, and counts the outcomes.</summary>
internal sealed class NewKeyLoad(TwoSilos silos, TimeSpan wait)
{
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
    public async Task OfferAsync(double perSecond, TimeSpan duration)
    {
        var grains = silos.LocalGrains;
        var started = new List<Task>();
        for (var clock = Stopwatch.StartNew(); started.Count < perSecond * duration.TotalSeconds;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20));
            var due = perSecond * Math.Min(clock.Elapsed.TotalSeconds, duration.TotalSeconds);
            while (started.Count < due)
            {
                started.Add(OnceAsync(grains));
            }
        }

        await Task.WhenAll(started);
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
