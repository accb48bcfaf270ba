namespace LockActors.TestKit;

/// <summary>What a managed Redis forbids in scripts.</summary>
public sealed record ScriptLimits
{
    /// <summary>The limits of Redis Enterprise and Azure Managed Redis.</summary>
    public static ScriptLimits Enterprise { get; } = new() { Forbidden = ["INFO"] };

    /// <summary>The limits of ElastiCache Serverless.</summary>
    public static ScriptLimits Serverless { get; } = new() { StaysInSlot = true };

    /// <summary>The commands that work only outside scripts.</summary>
    public IReadOnlyList<string> Forbidden { get; init; } = [];

    /// <summary>Whether a script needs a key, and on a cluster node may use only the hash slot of that key.</summary>
    public bool StaysInSlot { get; init; }

    /// <summary>Whether scripts lack the function that tests permissions, as before Redis 7.</summary>
    public bool HidesPermissions { get; init; }

    /// <summary>Rewrites a script so that it has these limits.</summary>
    internal string ApplyTo(string script)
    {
        // Redis itself keeps a script with a shebang in its slot.
        const string InSlot = "#!lua\n"
            + "if #KEYS == 0 then return {err = 'ERR Lua scripts without any input keys are not supported'} end\n";
        foreach (var command in Forbidden)
        {
            script = $$"""
                local function limit(run)
                  return function(name, ...) return run(name == '{{command}}' and 'FORBIDDEN' or name, ...) end
                end
                local redis = setmetatable({call = limit(redis.call), pcall = limit(redis.pcall)}, {__index = redis})
                {{script}}
                """;
        }

        script = HidesPermissions ? script.Replace("acl_check_cmd", "missing", StringComparison.Ordinal) : script;
        return StaysInSlot ? InSlot + script : script;
    }
}
