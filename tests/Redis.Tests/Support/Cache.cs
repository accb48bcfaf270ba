using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A Redis that is also a cache, with the default policy of the large managed services.</summary>
internal static class Cache
{
    public static RedisServerOptions Options { get; } =
        new() { ExtraArguments = ["--maxmemory", "8mb", "--maxmemory-policy", "volatile-lru"] };

    /// <summary>Writes more than fits, so that Redis evicts keys.</summary>
    public static async Task OverflowAsync(IDatabase plain)
    {
        var value = new byte[100_000];
        for (var i = 0; i < 100; i++)
        {
            await plain.StringSetAsync($"cache:{i}", value, TimeSpan.FromHours(1));
        }
    }
}
