using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>Writes values to Redis with the fencing token of a lock, and rejects a write whose token is below the
/// stored one. A stale lock holder, for example after a pause, therefore cannot overwrite its successor's
/// work.</summary>
/// <remarks>The value is stored in a hash with the fields <c>order</c> and <c>value</c>. Source: M. Kleppmann, "How to
/// do distributed locking" (2016).</remarks>
/// <param name="database">The Redis database for the values. It need not be the one that stores the leases.</param>
public sealed class FencedWrite(IDatabase database)
{
    /// <summary>Writes a value, unless a holder with a higher token has written. One holder may write any number of
    /// times.</summary>
    /// <param name="key">The Redis key.</param>
    /// <param name="value">The value to write.</param>
    /// <param name="token">The fencing token of the held lock.</param>
    /// <param name="ttl">How long the value and its token are kept. After that the token protects nothing. Default:
    /// null, for ever; otherwise it must be positive.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="ttl"/> is not positive.</exception>
    public Task<OrderedWriteResult> WriteAsync(
        string key, string value, FencingToken token, TimeSpan? ttl = null) =>
        OrderedWrites.WriteAsync(database, key, value, token.Value, ttl, again: true);

    /// <summary>Reads a value, or returns null if there is none.</summary>
    /// <param name="key">The Redis key.</param>
    public Task<string?> ReadAsync(string key) => OrderedWrites.ReadAsync(database, key);
}
