using System.Diagnostics;
using System.Globalization;
using LockActors.Bench.Harness;
using LockActors.Bench.Systems;
using LockActors.Client;
using LockActors.Redis;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Bench.Micro;

/// <summary>What leases that stay without a holder cost other clients of the same Redis: how long they wait for a lock
/// in constant use, and how often a try is refused while the lock is held for a moment every 2 ms.</summary>
internal static class VisitsBench
{
    private const int Rounds = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    public static async Task RunAsync()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redis.EndPoint);
        var leases = Leases.Options([redis.EndPoint], "spin")!;
        await using var visitor = RedisLocks.Create(leases);
        await using var usual = RedisLocks.Create(leases);
        await using var plain = RedisLocks.Create(leases with { Linger = TimeSpan.Zero });
        await using var asking = RedisLocks.Create(leases, new LockClientOptions { MaxLocalHandoffs = 0 });
        var owners = new[] { ("default", usual), ("MaxLocalHandoffs = 0", asking), ("Linger = 0", plain) }
            .Select(static each => (Name: each.Item1, Locks: new ClientTaker(each.Item2), Process: new Waits(),
                Foreign: new Waits(), Tries: new List<bool>())).ToArray();
        await WaitAsync(owners[0].Locks, new ClientTaker(visitor), new Waits(), seconds: 2);
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var (_, owner, process, foreign, tries) in owners)
            {
                await WaitAsync(owner, new ClientTaker(visitor), process, seconds: 1);
                await WaitAsync(owner, new SpinTaker(connection.GetDatabase()), foreign, seconds: 3);
                await VisitAsync(owner, Pause, seconds: 1, async key =>
                {
                    await using var handle = await visitor.TryAcquireAsync(key);
                    tries.Add(handle is null);
                });
            }
        }

        Console.WriteLine("| owner | another process: median / p90 | `SET NX` every 10 ms | tries refused |");
        Console.WriteLine("|---|---:|---:|---:|");
        foreach (var (name, _, process, foreign, tries) in owners)
        {
            var refused = tries.Count(static isRefused => isRefused);
            Console.WriteLine($"| {name} | {Text(process)} | {Text(foreign)} | {refused} of {tries.Count} |");
        }

        static string Text(Waits waits) => string.Create(
            CultureInfo.InvariantCulture, $"{waits.Quantile(0.5) / 1e3:0.0#} / {waits.Quantile(0.9) / 1e3:0.0#} ms");
    }

    private static Task WaitAsync(ILockTaker owner, ILockTaker visitor, Waits waits, int seconds) =>
        VisitAsync(owner, TimeSpan.Zero, seconds, async key =>
        {
            var asked = Stopwatch.GetTimestamp();
            var taken = await visitor.TakeAsync(key);
            waits.Add((long)Stopwatch.GetElapsedTime(asked).TotalMicroseconds);
            await visitor.ReleaseAsync(key, taken);
        });

    private static async Task VisitAsync(ILockTaker owner, TimeSpan pause, int seconds, Func<LockKey, Task> visit)
    {
        LockKey key = $"visited/{Guid.NewGuid():N}";
        var (isOver, usedAt) = (false, 0L);
        var use = Task.Run(async () =>
        {
            while (!Volatile.Read(ref isOver))
            {
                await owner.ReleaseAsync(key, await owner.TakeAsync(key));
                Volatile.Write(ref usedAt, Stopwatch.GetTimestamp());
                await Task.Delay(pause);
            }
        });
        for (var begun = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begun).TotalSeconds < seconds;)
        {
            // The owner is back in its loop, and has forgotten the last visit.
            for (var left = Stopwatch.GetTimestamp(); Volatile.Read(ref usedAt) < left;)
            {
                await Task.Delay(Pause);
            }

            await Task.Delay(Random.Shared.Next(25, 35));

            // Timers share their ticks, so the visit would always come just as the owner takes the lock.
            Thread.SpinWait(Random.Shared.Next(100_000));
            await visit(key);
        }

        Volatile.Write(ref isOver, true);
        await use;
    }
}
