using System.Collections.Concurrent;
using System.Diagnostics;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Acquires and releases a new key each time, and counts the outcomes.</summary>
internal sealed class NewKeyLoad(LocalSilos silos, TimeSpan wait)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentQueue<Guid> _served = new();
    private int _failed;

    public int Served => _served.Count;

    public int Failed => _failed;

    /// <summary>Whether a caller was granted a key.</summary>
    public bool HasHeld(string key) => Guid.TryParse(key, out var id) && _served.Contains(id);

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
            var key = Guid.NewGuid();
            await using var held = await grains.GetGrain<ILockGrain>($"{key}").AcquireAsync(wait);
            _served.Enqueue(key);
        }
        catch (LockException)
        {
            Interlocked.Increment(ref _failed);
        }
    }
}
