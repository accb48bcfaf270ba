using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>Runs the product's Lua scripts in a real Redis, but on simulated keys and a simulated clock, which
/// <c>commands.lua</c> gives them. That Redis stores nothing, so one serves all servers of all runs.</summary>
internal sealed class LuaHost(int port) : IDisposable
{
    private static readonly Lazy<Task<LuaHost>> OfProcess =
        new(static async () => new LuaHost((await RedisServer.StartAsync()).Port));

    private readonly BlockingRedisClient _redis = new(port);
    private readonly string _commands = ReadCommands();

    /// <summary>Compares references, because hashing a long text costs as much as running it.</summary>
    private readonly Dictionary<string, RedisValue> _hashes = new(ReferenceEqualityComparer.Instance);

    /// <summary>Gets the host of this process. Its Redis starts with the first call, and ends with the process.
    /// </summary>
    public static Task<LuaHost> GetAsync() => OfProcess.Value;

    /// <param name="now">The server's clock, in milliseconds since 1970.</param>
    /// <param name="info">What <c>INFO</c> returns.</param>
    /// <param name="stored">The keys that have not expired.</param>
    public ScriptResult Run(
        string script,
        RedisKey[] keys,
        RedisValue[] arguments,
        long now,
        string info,
        IReadOnlyDictionary<string, StoredKey> stored)
    {
        List<RedisValue> command = ["EVALSHA", HashOf(script), keys.Length];
        command.AddRange(keys.Select(static key => (RedisValue)(byte[]?)key));
        command.AddRange(now, info, stored.Count);
        foreach (var (key, (value, expiresAt)) in stored)
        {
            command.AddRange(key, value, expiresAt);
        }

        command.AddRange(arguments);
        var result = _redis.Call(command);
        return new(
            HasFailed: (int)result[0] == 0,
            result[1],
            Array.ConvertAll((RedisResult[])result[2]!, static change =>
                ($"{change[0]}", change[1].IsNull ? (StoredKey?)null : new($"{change[1]}", (long)change[2]))),
            Array.ConvertAll((RedisResult[])result[3]!, static message => ($"{message[0]}", $"{message[1]}")));
    }

    public void Dispose() => _redis.Dispose();

    private static string ReadCommands()
    {
        using var reader = new StreamReader(typeof(LuaHost).Assembly.GetManifestResourceStream("commands.lua")!);
        return reader.ReadToEnd();
    }

    private RedisValue HashOf(string script) => _hashes.TryGetValue(script, out var hash)
        ? hash
        : _hashes[script] = (RedisValue)_redis.Call(
            ["SCRIPT", "LOAD", _commands.Replace("SCRIPT", script, StringComparison.Ordinal)]);
}
