using System.Diagnostics;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Harness;

/// <summary>Counts the pairs that end in each second after its first acquire began.</summary>
internal sealed class CountingTaker(ILockTaker inner, int seconds) : ILockTaker
{
    private readonly int[] _pairs = new int[seconds];
    private long _begun;

    public IReadOnlyList<int> Pairs => _pairs;

    public ValueTask<object> TakeAsync(LockKey key)
    {
        Interlocked.CompareExchange(ref _begun, Stopwatch.GetTimestamp(), 0);
        return inner.TakeAsync(key);
    }

    public async ValueTask ReleaseAsync(LockKey key, object taken)
    {
        await inner.ReleaseAsync(key, taken);
        var second = (int)Stopwatch.GetElapsedTime(_begun).TotalSeconds;
        if (second < _pairs.Length)
        {
            Interlocked.Increment(ref _pairs[second]);
        }
    }
}
