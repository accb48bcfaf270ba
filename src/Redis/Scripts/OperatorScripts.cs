namespace LockActors.Redis.Scripts;

/// <summary>The Lua scripts that serve operators. Their keys are those of
/// <see cref="RedisKeys.AllOf(LockKey, string)"/>.</summary>
internal static class OperatorScripts
{
    /// <summary>Reads a lock with its wait queue, and changes nothing.</summary>
    public static readonly RedisScript Inspect = new(LuaFiles.Read("inspect.lua"));

    /// <summary>Deletes a lock's key if a third-party client wrote it.</summary>
    public static readonly RedisScript DeleteThirdParty =
        new(LuaMacros.Expand(LuaFiles.Read("delete-third-party.lua")));
}
