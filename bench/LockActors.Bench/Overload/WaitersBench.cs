using System.Collections.Concurrent;
using LockActors.Bench.Report;
using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Bench.Overload;

/// <summary>What many grains cost while they wait for one key, and in which order each silo's grains get it.</summary>
internal static class WaitersBench
{
    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var silos = new LocalSilos();
        await silos.StartAsync(2, [redis.EndPoint]);
        var table = new Table("calls/s while held", "most places that a grain fell back");
        await MeasureAsync("exclusive", new());
        await MeasureAsync("semaphore of 10", new() { Mode = LockMode.Semaphore, Limit = 10 });
        Console.WriteLine(table);

        async Task MeasureAsync(string key, AcquireOptions acquire)
        {
            var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var arrivalOrder = new Lock();
            var (arrivals, grants) = (new int[2], new int[2]);
            var delays = new ConcurrentBag<int>();
            var waiters = (await Crowd.GatherAsync(silos.Grains, options.Keys ?? 10_000, WaitAsync)).RunAsync();
            await Task.Delay(options.Duration, cancellationToken);

            var before = silos.AcquireCalls;
            await Task.Delay(options.Duration, cancellationToken);
            var rate = (silos.AcquireCalls - before) / options.Duration.TotalSeconds;
            end.SetResult();
            await waiters;
            table.Add(key, $"{rate:N0}", $"{delays.Max():N0}");

            async Task WaitAsync()
            {
                var silo = silos.CurrentSilo;
                int arrival;
                Task<ILockHandle> waiting;
                lock (arrivalOrder)
                {
                    arrival = ++arrivals[silo];
                    waiting = silos.LocalGrains.GetGrain<ILockGrain>(key)
                        .AcquireAsync(acquire with { Wait = TimeSpan.FromMinutes(5) }, cancellationToken).AsTask();
                }

                await using var held = await waiting;
                delays.Add(Interlocked.Increment(ref grants[silo]) - arrival);
                await end.Task;
            }
        }
    }
}
