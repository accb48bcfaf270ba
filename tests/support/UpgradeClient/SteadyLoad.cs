using System.Collections.Concurrent;
using LockActors.Client;
using LockActors.Contracts;
using Orleans.Runtime.Placement;

namespace LockActors.UpgradeClient;

/// <summary>Holds 450 locks of all modes with a TTL of 10 s. It also starts 60 acquires a second with a wait of 5 s: a
/// third each on new, recurring and contended keys.</summary>
internal sealed class SteadyLoad(IGrainFactory grains)
{
    private const int HeldLocks = 450;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan ContendedHold = TimeSpan.FromMilliseconds(20);

    private static readonly AcquireOptions Exclusive =
        new() { Wait = TimeSpan.FromSeconds(5), Ttl = TimeSpan.FromSeconds(10) };

    private static readonly AcquireOptions[] Modes =
    [
        Exclusive,
        Exclusive with { Mode = LockMode.Shared },
        Exclusive with { Mode = LockMode.Upgradeable },
        Exclusive with { Mode = LockMode.Semaphore, Limit = 3 },
    ];

    private readonly ConcurrentDictionary<string, ILockHandle> _holders = new();
    private readonly ConcurrentQueue<TimeSpan> _uncontendedCalls = new();
    private int _failed;
    private int _overlaps;

    /// <summary>Prints "ready", and runs until it reads a line. It then prints "result:" with the numbers of acquires,
    /// failed acquires, lost locks and second holders, and the longest uncontended call in milliseconds.</summary>
    public async Task RunAsync()
    {
        // Each silo gets a third of the held locks, also if the caller is one of them.
        SiloAddress[] silos = [.. (await grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true)).Keys];
        var held = new ILockHandle[HeldLocks];
        await Parallel.ForAsync(0, HeldLocks, async (i, cancellationToken) =>
        {
            RequestContext.Set(IPlacementDirector.PlacementHintKey, silos[i % silos.Length]);
            var options = Modes[i % Modes.Length] with { Wait = TimeSpan.FromMinutes(1) };
            held[i] = await grains.GetGrain<ILockGrain>($"held/{i}").AcquireAsync(options, cancellationToken);
        });
        Console.WriteLine("ready");
        var end = Task.Factory.StartNew(
            Console.In.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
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
            await using var handle = await grains.GetGrain<ILockGrain>(key).AcquireAsync(Exclusive);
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
