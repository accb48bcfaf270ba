using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>The commands that <c>commands.lua</c> gives a script behave as those of a real Redis.</summary>
public sealed class LuaHostTests
{
    /// <summary>Runs one command. A TTL is returned in whole hours, because real time passes too.</summary>
    private const string Script = """
        local reply = redis.pcall(unpack(ARGV))
        if type(reply) == 'table' and reply.err then return '"error"' end
        return cjson.encode(ARGV[1] == 'PTTL' and reply > 0 and math.ceil(reply / 3600000) or reply)
        """;

    private const long Now = 1_700_000_000_000;

    private static readonly string[] Commands =
    [
        "GET KEY", "PTTL KEY", "MGET KEY KEY", "DEL KEY", "DEL KEY KEY", "APPEND KEY TEXT", "GETRANGE KEY -3 -1",
        "GETRANGE KEY 0 1", "PEXPIRE KEY TTL", "SET KEY TEXT", "SET KEY TEXT PX TTL", "SET KEY TEXT NX PX TTL",
        "SET KEY TEXT PX TTL NX", "SET KEY TEXT XX", "SET KEY TEXT LATER", "UNKNOWN KEY",
    ];

    private static readonly Dictionary<string, string[]> Words = new()
    {
        ["KEY"] = ["a", "b", "c"],
        ["TEXT"] = ["", "x", "lease"],
        ["TTL"] = ["3600000", "7200000", "36000000", "0", "-1", "1.5"],
    };

    [RedisFact]
    public async Task Commands_InARandomOrder_HaveTheRepliesOfARealRedis()
    {
        await using var server = await RedisServer.StartAsync();
        using var real = new BlockingRedisClient(server.Port);
        using var host = new LuaHost(server.Port);
        var keys = new Dictionary<string, StoredKey>();
        var random = new Random(1);

        for (var step = 0; step < 2000; step++)
        {
            var command = Array.ConvertAll(
                random.GetItems(Commands, 1)[0].Split(' '),
                word => (RedisValue)random.GetItems(Words.GetValueOrDefault(word, [word]), 1)[0]);
            var simulated = host.Run(Script, [], command, Now, info: "", keys);
            simulated.ApplyTo(keys);

            var text = string.Join(' ', command);
            Assert.Equal((text, $"{real.Call(["EVAL", Script, 0, .. command])}"), (text, $"{simulated.Reply}"));
        }
    }

    [RedisFact]
    public async Task Script_ThatFails_KeepsItsChangesAndReadsTheSimulatedClock()
    {
        await using var server = await RedisServer.StartAsync();
        using var host = new LuaHost(server.Port);
        const string Failing = "redis.call('SET', KEYS[1], table.concat(redis.call('TIME'), ' '), 'PX', 5) error('no')";

        var result = host.Run(Failing, ["k"], [], Now + 250, info: "", new Dictionary<string, StoredKey>());

        Assert.True(result.HasFailed);
        Assert.Equal([("k", new StoredKey("1700000000 250000", Now + 255))], result.Changes);
    }
}
