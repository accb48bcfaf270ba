using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>Last-write-wins values in Redis, ordered by a timestamp that the writer supplies. The newest value is kept,
/// in whatever order the writes arrive.</summary>
/// <remarks>The value is stored in a hash with the fields <c>order</c> and <c>value</c>. Of two writes with the same
/// timestamp, the first to arrive wins. No lock is needed.</remarks>
/// <param name="database">The Redis database for the values.</param>
public sealed class TimestampedWrite(IDatabase database)
{
    /// <summary>Writes a value, unless the stored one has the same or a later timestamp.</summary>
    /// <param name="key">The Redis key.</param>
    /// <param name="value">The value to write.</param>
    /// <param name="timestamp">The time of the value, in a unit that all writers share; range: 0 to 2^53.</param>
    /// <param name="ttl">How long the value and its timestamp are kept. Default: null, for ever; otherwise it must be
    /// positive.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timestamp or the TTL is out of range.</exception>
    public Task<OrderedWriteResult> WriteAsync(string key, string value, long timestamp, TimeSpan? ttl = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(timestamp);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timestamp, 1L << 53);
        return OrderedWrites.WriteAsync(database, key, value, timestamp, ttl, again: false);
    }

    /// <summary>Reads a value, or returns null if there is none.</summary>
    /// <param name="key">The Redis key.</param>
    public Task<string?> ReadAsync(string key) => OrderedWrites.ReadAsync(database, key);
}
