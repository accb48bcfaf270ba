using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>First-write-wins values in Redis (<c>SET NX</c>). Every writer gets the winning value back, so clients that
/// compute a result concurrently all use the same one. No lock is needed.</summary>
/// <param name="database">The Redis database for the values.</param>
public sealed class FirstWrite(IDatabase database)
{
    /// <summary>Writes a value if the key has none, and returns the value that is stored.</summary>
    /// <param name="key">The Redis key.</param>
    /// <param name="value">The value to write.</param>
    /// <param name="ttl">How long the value is kept. Default: null, for ever; otherwise it must be positive.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="ttl"/> is not positive.</exception>
    public async Task<FirstWriteResult> WriteAsync(string key, string value, TimeSpan? ttl = null)
    {
        var result = (RedisResult[])(await database.RunAsync(
            RecipeScripts.FirstWrite, [key], value, RecipeScripts.Milliseconds(ttl)).ConfigureAwait(false))!;
        return new FirstWriteResult((long)result[0] == 1, (string)result[1]!);
    }

    /// <summary>Reads a value, or returns null if there is none.</summary>
    /// <param name="key">The Redis key.</param>
    public async Task<string?> ReadAsync(string key) => await database.StringGetAsync(key).ConfigureAwait(false);
}
