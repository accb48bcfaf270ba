using System.Collections.Concurrent;
using System.Diagnostics;
using LockActors.Client;

namespace LockActors.Bench.Overload;

/// <summary>The outcomes and durations of acquires, each of which is released at once.</summary>
internal sealed class AcquireTally
{
    private readonly ConcurrentQueue<double> _milliseconds = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _failed;

    public async Task TakeAsync(Func<ValueTask<ILockHandle>> acquire)
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            await using var held = await acquire();
            _milliseconds.Enqueue(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }
        catch (LockException)
        {
            _milliseconds.Enqueue(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            Interlocked.Increment(ref _failed);
        }
    }

    public Outcome Summarize()
    {
        var sorted = _milliseconds.Order().ToArray();
        return new(sorted.Length - _failed, _failed, _clock.Elapsed.TotalSeconds, MedianMs: sorted[sorted.Length / 2]);
    }
}
