using System.Diagnostics;
using LockActors.Bench.Harness;
using LockActors.Client;
using LockActors.Redis;
using LockActors.Sqlite;
using LockActors.TestKit;

namespace LockActors.Bench.Micro;

/// <summary>The latency of a free lock while many other keys are waited for. Two clients share a store; each holds half
/// of the keys and waits for the other half.</summary>
internal static class WaitingKeysBench
{
    private const int Handoffs = 10;

    // Waiters arrive 2,000 a second and then settle, so that the cost of waiting is measured, not that of a burst.
    private const int Arrivals = 200;
    private static readonly TimeSpan ArrivalPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly AcquireOptions Patient =
        new() { Ttl = TimeSpan.FromMinutes(5), Wait = TimeSpan.FromMinutes(5) };

    public static async Task RunAsync(IReadOnlyList<int> keyCounts)
    {
        Console.WriteLine("| store | keys waited for | free lock: p50 | p99 | longest | hand-off: p50 | longest |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        foreach (var keys in keyCounts.Count > 0 ? keyCounts : [Handoffs, 1_000, 10_000])
        {
            await using var folder = new TempFolder();
            await MeasureAsync("file", keys, () => FileLocks.Create(folder.PathOf("locks.db")));
            await using var redis = await RedisServer.StartAsync();
            await MeasureAsync("Redis", keys, () => RedisLocks.Create(redis.EndPoint));
        }
    }

    private static async Task MeasureAsync(string store, int keys, Func<LockClient> open)
    {
        await using var first = open();
        await using var second = open();
        LockClient[] clients = [first, second];
        var held = new List<ILockHandle>();
        foreach (var chunk in Enumerable.Range(0, keys).Chunk(Arrivals))
        {
            held.AddRange(await Task.WhenAll(chunk.Select(i => AcquireAsync(clients[i % 2], $"held/{i}", default))));
        }

        using var stop = new CancellationTokenSource();
        var waiters = new List<Task<ILockHandle>>();
        foreach (var chunk in Enumerable.Range(0, keys).Chunk(Arrivals))
        {
            waiters.AddRange(chunk.Select(i => AcquireAsync(clients[1 - (i % 2)], held[i].Key, stop.Token)));
            await Task.Delay(ArrivalPause);
        }

        await Task.Delay(Settling);
        var free = await TakeFreeLocksAsync(clients);
        var handoffs = new Waits();
        for (var i = 0; i < keys; i += Math.Max(1, keys / Handoffs))
        {
            var released = Stopwatch.GetTimestamp();
            await held[i].DisposeAsync();
            held[i] = await waiters[i];
            handoffs.Add((long)Stopwatch.GetElapsedTime(released).TotalMicroseconds);
        }

        Console.WriteLine(
            $"| {store} | {keys:N0} | {Show(free.Quantile(0.5))} | {Show(free.Quantile(0.99))} | {Show(free.Longest)} "
            + $"| {Show(handoffs.Quantile(0.5))} | {Show(handoffs.Longest)} |");
        await stop.CancelAsync();
        await ((Task)Task.WhenAll(waiters)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(held.Select(static handle => handle.DisposeAsync().AsTask()));
    }

    /// <summary>Each call is an async flow of its own, as a request is. A single flow that holds thousands of locks
    /// while it waits would measure deadlock detection.</summary>
    private static async Task<ILockHandle> AcquireAsync(LockClient client, LockKey key, CancellationToken stop) =>
        await client.AcquireAsync(key, Patient, stop);

    private static async Task<Waits> TakeFreeLocksAsync(LockClient[] clients)
    {
        var waits = new Waits();
        var begun = Stopwatch.GetTimestamp();
        for (var i = 0; Stopwatch.GetElapsedTime(begun) < Duration; i++)
        {
            await Task.Delay(Pause);
            var asked = Stopwatch.GetTimestamp();
            await using var handle = await clients[i % 2].AcquireAsync($"free/{i}", Patient);
            waits.Add((long)Stopwatch.GetElapsedTime(asked).TotalMicroseconds);
        }

        return waits;
    }

    private static string Show(double microseconds) => $"{microseconds / 1000:N1} ms";
}
