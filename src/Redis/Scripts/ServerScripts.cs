namespace LockActors.Redis.Scripts;

/// <summary>The Lua scripts that read the identity and the settings of a Redis server.</summary>
internal static class ServerScripts
{
    /// <summary>Detects a restart or a failover, and reports when the grace period began. Its keys are
    /// <see cref="RedisKeys.Serving"/>.</summary>
    public static readonly RedisScript Serving = new(LuaFiles.Read("probe-server.lua"));

    /// <summary>Reports for how long the server has kept its data. Its key is <see cref="RedisKeys.Since"/>.</summary>
    public static readonly RedisScript DataAge = new(LuaFiles.Read("data-age.lua"));

    /// <summary>Identifies the server to which its first key leads.</summary>
    public static readonly RedisScript Identify = new(LuaFiles.Read("identify-server.lua"));

    /// <summary>Reads the facts for the store check. Its key is <see cref="RedisKeys.Check"/>.</summary>
    public static readonly RedisScript Check = new(LuaFiles.Read("check-store.lua"));

    /// <summary>Writes a value to a key, and returns the previous one with its remaining time.</summary>
    public static readonly RedisScript Exchange = new(LuaFiles.Read("exchange.lua"));

    /// <summary>Reads or records which Redis processes were the masters of a quorum.</summary>
    public static readonly RedisScript Lineups = new(LuaFiles.Read("lineups.lua"));

    /// <summary>Returns the section of <c>INFO</c> that its argument names.</summary>
    public static readonly RedisScript Info = new("return redis.call('INFO', ARGV[1])");
}
