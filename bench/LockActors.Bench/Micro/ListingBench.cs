using System.Diagnostics;
using LockActors.Client;
using LockActors.Redis;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Bench.Micro;

/// <summary>How long <c>lockctl ls --store</c> takes in a large Redis, and what it costs the locks there.</summary>
internal static class ListingBench
{
    private const int Held = 100;
    private const int Rounds = 3;
    private const int KeysAtOnce = 100_000;

    private const string Fill =
        """
        for i = ARGV[1], ARGV[2] do
          redis.call('SET', 'cache:' .. i, 'value')
          redis.call('SET', '{lock:orders/' .. i .. '}:fence', '1798292684214672', 'EX', 3600)
        end
        """;

    public static async Task RunAsync(int keys)
    {
        await using var redis = await RedisServer.StartAsync();
        await FillAsync(redis, keys);
        await using var locks = RedisLocks.Create(redis.EndPoint);
        var held = await Task.WhenAll(Enumerable.Range(0, Held).Select(n => locks.AcquireAsync($"held/{n}").AsTask()));
        await TimeAcquiresAsync(locks, Task.Delay(TimeSpan.FromSeconds(10)));

        var alone = new List<double>();
        var meanwhile = new List<double>();
        var lists = new List<double>();
        for (var round = 0; round < Rounds; round++)
        {
            var listing = ListAsync(redis);
            meanwhile.AddRange(await TimeAcquiresAsync(locks, listing));
            lists.Add((await listing).TotalSeconds);
            alone.AddRange(await TimeAcquiresAsync(locks, Task.Delay(await listing)));
        }

        Console.WriteLine($"{keys:N0} fencing counters, {keys:N0} other keys, {held.Length} held locks.");
        Console.WriteLine($"lockctl ls took {lists.Min():0.0} to {lists.Max():0.0} s.");
        Console.WriteLine("| acquire, ms | p50 | p99 |");
        Console.WriteLine("|---|---:|---:|");
        Console.WriteLine(RowOf("without a list", alone));
        Console.WriteLine(RowOf("during a list", meanwhile));
    }

    private static async Task FillAsync(RedisServer redis, int keys)
    {
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{redis.EndPoint},asyncTimeout=60000");
        for (var first = 1; first <= keys; first += KeysAtOnce)
        {
            await plain.GetDatabase().ScriptEvaluateAsync(Fill, [], [first, Math.Min(keys, first + KeysAtOnce - 1)]);
        }
    }

    private static async Task<TimeSpan> ListAsync(RedisServer redis)
    {
        string[] words = [.. Executables.WordsOf("LockActors.Cli", "lockctl"), "ls", "--json", "--prefix", "held/"];
        var begun = Stopwatch.GetTimestamp();
        using var process = Process.Start(Executables.Of([.. words, "--store", redis.EndPoint]))!;
        var lines = (await process.StandardOutput.ReadToEndAsync()).Count(static letter => letter == '\n');
        return lines == Held
            ? Stopwatch.GetElapsedTime(begun)
            : throw new InvalidOperationException($"lockctl listed {lines} of {Held} locks.");
    }

    /// <summary>Takes and releases a new key about once a millisecond, until a task ends.</summary>
    private static async Task<List<double>> TimeAcquiresAsync(LockClient locks, Task until)
    {
        var times = new List<double>();
        while (!until.IsCompleted)
        {
            var begun = Stopwatch.GetTimestamp();
            await using (await locks.AcquireAsync($"new/{Guid.NewGuid():N}"))
            {
                times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
            }

            Thread.Sleep(1);
        }

        return times;
    }

    private static string RowOf(string name, List<double> times)
    {
        times.Sort();
        return $"| {name} | {times[times.Count / 2]:0.00} | {times[times.Count * 99 / 100]:0.00} |";
    }
}
