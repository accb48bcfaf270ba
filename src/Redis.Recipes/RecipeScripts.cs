using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>The Lua scripts of the recipes. Each uses only the keys that it is given, so it works on a Redis
/// Cluster.</summary>
internal static class RecipeScripts
{
    public static readonly RedisScript OrderedWrite = new(LuaFiles.Read("ordered-write.lua"));
    public static readonly RedisScript FirstWrite = new(LuaFiles.Read("first-write.lua"));
    public static readonly RedisScript Enqueue = new(LuaFiles.Read("enqueue.lua"));
    public static readonly RedisScript Peek = new(LuaFiles.Read("peek.lua"));
    public static readonly RedisScript Take = new(LuaFiles.Read("take.lua"));

    /// <summary>Runs a script.</summary>
    /// <exception cref="RedisException">Redis returned an error, no reply or a mismatched reply. The outcome of the
    /// write is unknown.</exception>
    public static Task<RedisResult> RunAsync(
        this IDatabase database, RedisScript script, RedisKey[] keys, params RedisValue[] values) =>
        script.RunAsync(database, keys, [.. values, RedisValue.Null]);

    /// <summary>Converts a TTL to a script argument, where 0 means no expiry.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The TTL is not positive. Redis would delete the value and its
    /// sequence number, or keep them for ever.</exception>
    public static long Milliseconds(TimeSpan? ttl) => ttl switch
    {
        null => 0,
        { } some when some > TimeSpan.Zero => (long)Math.Ceiling(some.TotalMilliseconds),
        _ => throw new ArgumentOutOfRangeException(nameof(ttl), $"ttl is {ttl}; it must be more than zero."),
    };
}
