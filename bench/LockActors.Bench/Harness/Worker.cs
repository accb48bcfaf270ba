using System.Diagnostics;
using LockActors.Bench.Systems;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>Takes and releases the locks of a scenario, and records how long that took.</summary>
/// <param name="scenario">The scenario.</param>
/// <param name="taker">The system.</param>
/// <param name="hold">How long a lock is held; null for not at all.</param>
/// <param name="run">Sets the new keys of this run apart.</param>
/// <param name="number">The worker's number in its process, from 0.</param>
internal sealed class Worker(Scenario scenario, ILockTaker taker, PreciseDelay? hold, string run, int number)
{
    /// <summary>A service that answers at once would let one worker keep its thread for ever. A prime, so that no
    /// pattern of keys falls in step with it.</summary>
    private const int PairsPerTurn = 251;

    /// <summary>How many recurring keys each worker has taken. A run continues where the last one ended, so that short
    /// runs use all keys too.</summary>
    private static readonly int[] Rotations = new int[Scenario.RecurringKeyCount];

    /// <summary>A semaphore has a new key in each run, so that it starts without reserved permits.</summary>
    private readonly string _hotKey = scenario is { Limit: > 0, Processes: 1 } ? $"bench/{run}" : "bench/hot";

    private readonly Lock _gate = new();
    private long _begun;

    /// <summary>The time of each acquire and its release together, without the hold.</summary>
    public Waits Pairs { get; } = new();

    /// <summary>Works until a <see cref="Stopwatch"/> timestamp, and finishes what it has begun.</summary>
    public Task RunAsync(long end) => scenario.Rate > 0
        ? Task.Factory.StartNew(() => Arrive(end), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Unwrap()
        : taker.RunWorkerAsync(() => RepeatAsync(Stopwatch.GetTimestamp(), end));

    /// <summary>Times count from when a request was due, so a stall shows in every request that it delays.</summary>
    private Task Arrive(long end)
    {
        var requests = new List<Task>();
        for (var due = Stopwatch.GetTimestamp(); due < end; due += Stopwatch.Frequency / scenario.Rate)
        {
            PreciseDelay.SleepUntil(due);
            requests.Add(RepeatAsync(due, end: due));
        }

        return Task.WhenAll(requests);
    }

    /// <summary>Takes and releases a lock, and goes on with the next until the end. It is one method, so that the
    /// benchmark allocates nothing for a pair.</summary>
    private async Task RepeatAsync(long asked, long end)
    {
        do
        {
            var key = Next();
            var taken = await taker.TakeAsync(key);
            var acquire = Stopwatch.GetTimestamp() - asked;
            if (hold is not null)
            {
                await hold.WaitAsync();
            }

            var releasing = Stopwatch.GetTimestamp();
            await taker.ReleaseAsync(key, taken);
            Record(acquire, release: Stopwatch.GetTimestamp() - releasing);
            if (_begun % PairsPerTurn == 0)
            {
                await Task.Yield();
            }

            asked = Stopwatch.GetTimestamp();
        }
        while (asked < end);
    }

    private void Record(long acquire, long release)
    {
        lock (_gate)
        {
            Pairs.Add(acquire + release);
        }
    }

    private LockKey Next()
    {
        _begun++;
        return scenario.Keys switch
        {
            KeyChoice.Hot => _hotKey,
            KeyChoice.Zipf => ZipfKeys.Next(Random.Shared),
            KeyChoice.Recurring => $"bench/orders/{NextInRotation()}",
            KeyChoice.RecurringAtRandom => $"bench/orders/{Random.Shared.Next(scenario.KeyCount)}",
            _ => $"bench/{run}/{number}/{_begun}",
        };
    }

    private int NextInRotation()
    {
        var share = scenario.KeyCount / scenario.Workers;
        return (number * share) + (Rotations[number]++ % share);
    }
}
