using System.Collections.Concurrent;

namespace LockActors.UpgradeClient;

/// <summary>Holds 450 locks with a TTL of 10 s. It also starts 60 acquires a second with a wait of 5 s: a
/// third each on new, recurring and contended keys.</summary>
/// <param name="holdAsync">Acquires the held lock with a number.</param>
/// <param name="acquireAsync">Acquires an exclusive lock.</param>
internal sealed class SteadyLoad(Func<int, Task<AnyHandle>> holdAsync, Func<string, Task<AnyHandle>> acquireAsync)
{
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    private const int HeldLocks = 450;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan ContendedHold = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<string, AnyHandle> _holders = new();
    private readonly ConcurrentQueue<TimeSpan> _uncontendedCalls = new();
    private int _failed;
    private int _overlaps;

    /// <summary>Prints "held", and runs until it reads a line. It then prints "result:" with the numbers of acquires,
    /// failed acquires, lost locks and second holders, and the longest uncontended call in milliseconds.</summary>
    public async Task RunAsync()
    {
        var held = new AnyHandle[HeldLocks];
        var paced = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForAsync(0, HeldLocks, paced, async (i, _) => held[i] = await holdAsync(i));
        Console.WriteLine("held");
        var end = Input.ReadLineAsync();
        List<Task> acquires = [];
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        for (var i = 0; !end.IsCompleted && await timer.WaitForNextTickAsync(); i++)
        {
            acquires.Add(UseAsync($"new/{i}", isContended: false));
            acquires.Add(UseAsync($"recurring/{i % 100}", isContended: false));
            acquires.Add(UseAsync($"contended/{i % 3}", isContended: true));
        }

        var lost = held.Count(static handle => !handle.IsHeld);
        await Task.WhenAll(acquires);
        var longest = (long)_uncontendedCalls.Max().TotalMilliseconds;
        Console.WriteLine($"result: {acquires.Count} {_failed} {lost} {_overlaps} {longest}");
    }

    private async Task UseAsync(string key, bool isContended)
    {
        var started = Time.GetTimestamp();
        try
        {
            await using var handle = await acquireAsync(key);
            EndCall();
            if (_holders.GetOrAdd(key, handle) is var other && other != handle && other.IsHeld)
            {
                Interlocked.Increment(ref _overlaps);
            }

            if (isContended)
            {
                using var hold = new PeriodicTimer(ContendedHold);
                await hold.WaitForNextTickAsync();
            }

            _holders.TryRemove(new(key, handle));
        }
        catch (Exception error)
        {
            Interlocked.Increment(ref _failed);
            Console.WriteLine($"{Time.GetUtcNow():mm:ss.f} failed: {error.Message}");
        }

        EndCall();

        void EndCall()
        {
            _uncontendedCalls.Enqueue(isContended ? TimeSpan.Zero : Time.GetElapsedTime(started));
            started = Time.GetTimestamp();
        }
    }
}
