using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Builds the names of a lock's Redis keys. They are all in one hash slot, because the hash tag of the other
/// keys is the whole name of the lock's key.</summary>
/// <remarks>The lock's key is the prefix followed by the lock key, so third-party clients exclude it with <c>SET
/// prefix+key value NX PX ttl</c>. Only <c>{</c>, <c>}</c> and <c>%</c> are escaped, as <c>%7B</c>, <c>%7D</c> and
/// <c>%25</c>, because braces would change the slot.</remarks>
internal sealed class RedisKeys(string prefix)
{
    private const int RecentKeys = 1024;

    private static readonly RedisKey Fence = "}:fence";
    private static readonly RedisKey WaitQueue = "}:line";

    /// <summary>Caches recent names, because a lease is usually removed soon after it is written.</summary>
    private readonly RedisKeysOfLock?[] _recent = new RedisKeysOfLock?[RecentKeys];
    private readonly SlotHighWaterMarks _marks = new(prefix);

    /// <summary>The keys that identify a server: its <see cref="RestartMarker"/>, the failover that was seen last, and
    /// the last marker that was written for a known change of the server. No lock has keys with these names.</summary>
    /// <param name="tag">The key prefix, or for a shard of a cluster a hash tag of one of its slots.</param>
    public static RedisKey[] Serving(string tag) => [$"{{{tag}}}:server", $"{{{tag}}}:takeover", $"{{{tag}}}:changed"];

    /// <summary>The key that exists while a process is restoring leases, and extends the grace period.</summary>
    /// <param name="tag">As for <see cref="Serving"/>.</param>
    public static string Restoring(string tag) => $"{{{tag}}}:restoring";

    /// <summary>The key with the time since which a server has kept its data.</summary>
    /// <param name="tag">As for <see cref="Serving"/>.</param>
    public static RedisKey Since(string tag) => $"{{{tag}}}:since";

    /// <summary>The key that routes the store check to a server. It is never written.</summary>
    /// <param name="tag">As for <see cref="Serving"/>.</param>
    public static RedisKey Check(string tag) => $"{{{tag}}}:check";

    /// <summary>The key with the <c>MaxTtl</c> of the instance that connected to a Redlock master last.</summary>
    public static RedisKey MaxTtl(string prefix) => OfQuorum(prefix, "maxttl");

    /// <summary>One of the keys of a <see cref="QuorumRecord"/>.</summary>
    public static RedisKey OfQuorum(string prefix, string name) => $"{{{prefix}}}:{name}";

    /// <summary>Whether a key that begins with a brace and the key prefix is a fencing counter or a high-water mark.
    /// </summary>
    public static bool IsCounter(string name) =>
        name.EndsWith("}:fence", StringComparison.Ordinal) || name.EndsWith("}:top", StringComparison.Ordinal);

    /// <summary>The keys of the lock, its fencing counter and its wait queue, without caching the names.</summary>
    public static RedisKey[] AllOf(LockKey key, string prefix)
    {
        var name = prefix + Escape(key.Value);
        var tag = OpenTagOf(name);
        return [name, Fence.Prepend(tag), WaitQueue.Prepend(tag)];
    }

    public static string Escape(string key) => key.AsSpan().IndexOfAny('{', '}', '%') < 0
        ? key
        : key.Replace("%", "%25", StringComparison.Ordinal)
            .Replace("{", "%7B", StringComparison.Ordinal)
            .Replace("}", "%7D", StringComparison.Ordinal);

    /// <summary>Converts a Redis key name back to its lock key, or returns null if it is not one.</summary>
    public static string? KeyOf(string name, string prefix)
    {
        if (!name.StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        var escaped = name[prefix.Length..];
        var key = escaped.Replace("%7B", "{", StringComparison.Ordinal)
            .Replace("%7D", "}", StringComparison.Ordinal)
            .Replace("%25", "%", StringComparison.Ordinal);
        return Escape(key) == escaped ? key : null;
    }

    public string NameOf(LockKey key) => Find(key).Name;

    /// <summary>The name of the lock's high-water mark. It is passed as an argument, not as a key, because an ACL for
    /// single locks may forbid it.</summary>
    public RedisValue MarkOf(LockKey key) => Find(key).Mark;

    /// <summary>The keys of the lock and its fencing counter. The array is shared, and must not be changed.</summary>
    public RedisKey[] Of(LockKey key) => Find(key).Keys;

    /// <summary>The keys of the lock and its wait queue.</summary>
    public RedisKey[] WaitQueueOf(LockKey key)
    {
        var named = Find(key);
        return [named.Name, named.WaitQueue];
    }

    /// <summary>The keys of the lock, its fencing counter and its wait queue.</summary>
    public RedisKey[] AllOf(LockKey key)
    {
        var named = Find(key);
        return [.. named.Keys, named.WaitQueue];
    }

    private RedisKeysOfLock Find(LockKey key)
    {
        ref var recent = ref _recent[(uint)key.GetHashCode() % RecentKeys];
        if (recent is { } named && named.Key == key)
        {
            return named;
        }

        var name = prefix + Escape(key.Value);
        var tag = OpenTagOf(name);
        RedisKey[] keys = [name, Fence.Prepend(tag)];
        return recent = new RedisKeysOfLock(key, name, keys, WaitQueue.Prepend(tag), _marks.Beside(name));
    }

    /// <summary>The start of <c>{NAME}:fence</c> and <c>{NAME}:line</c>. The client library keeps a prefix apart from
    /// the rest of a key, so both share these bytes.</summary>
    private static byte[] OpenTagOf(string name)
    {
        var tag = new byte[1 + Encoding.UTF8.GetByteCount(name)];
        tag[0] = (byte)'{';
        Encoding.UTF8.GetBytes(name, tag.AsSpan(1));
        return tag;
    }

    private sealed record RedisKeysOfLock(
        LockKey Key, string Name, RedisKey[] Keys, RedisKey WaitQueue, RedisValue Mark);
}
