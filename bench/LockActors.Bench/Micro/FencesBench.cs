using LockActors.Bench.Harness;
using LockActors.Bench.Systems;
using LockActors.Redis;
using LockActors.TestKit;

namespace LockActors.Bench.Micro;

/// <summary>What keys that were locked once leave in Redis: at once, and when short fences have ended.</summary>
internal static class FencesBench
{
    /// <summary>The time to live, a minute, and some time for Redis to find what has expired.</summary>
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(2);

    public static async Task RunAsync(int keys, CancellationToken cancellationToken)
    {
        var rows = await Task.WhenAll(
            MeasureAsync(keys, shortFences: false, cancellationToken),
            MeasureAsync(keys, shortFences: true, cancellationToken));
        Console.WriteLine($"| {keys:N0} keys | at once | {Later.TotalMinutes} minutes later |");
        Console.WriteLine("|---|---:|---:|");
        Array.ForEach(rows, Console.WriteLine);
    }

    private static async Task<string> MeasureAsync(int keys, bool shortFences, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.StartAsync();
        var leases = new RedisLeaseOptions { Masters = [redis.EndPoint], ShortFences = shortFences };
        await using var locks = RedisLocks.Create(leases);
        var before = (await RedisTotals.ReadAsync([redis])).Memory;
        await new Holding(new ClientTaker(locks)).TakeOnceAsync(keys).WaitAsync(cancellationToken);
        var atOnce = (await RedisTotals.ReadAsync([redis])).Memory - before;
        await Task.Delay(Later, cancellationToken);
        var later = (await RedisTotals.ReadAsync([redis])).Memory - before;
        return $"| {(shortFences ? "`ShortFences`" : "default")} | {atOnce / 1e6:0.0} MB | {later / 1e6:0.0} MB |";
    }
}
