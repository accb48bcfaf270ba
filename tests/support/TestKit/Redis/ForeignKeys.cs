using Xunit;

namespace LockActors.TestKit;

/// <summary>An application's keys on a test Redis, which LockActors must neither change nor copy. There is one of each
/// type, without an expiry and with one of 24 hours, inside the lock prefix and outside it.</summary>
public sealed class ForeignKeys
{
    private const string OutsidePrefix = "other:";

    private const string SeedScript = """
        local writes = {
          string = {'SET', 'a cart'}, hash = {'HSET', 'item', '7'}, list = {'RPUSH', 'a', 'b'}, set = {'SADD', 'a'},
          zset = {'ZADD', '1', 'a'}, stream = {'XADD', '1-1', 'item', '7'}}
        for _, key in ipairs(KEYS) do
          local kind, life = string.match(key, '(%a+):(%a+)$')
          redis.call('DEL', key)
          redis.call(writes[kind][1], key, unpack(writes[kind], 2))
          if life == 'expiring' then redis.call('EXPIRE', key, 86400) end
        end
        return 1
        """;

    /// <summary>Redis 6 has no PEXPIRETIME, so the remaining time is compared there, in half days.</summary>
    private const string ReadScript = """
        local reads = {
          none = {'EXISTS'}, string = {'GET'}, hash = {'HGETALL'}, list = {'LRANGE', 0, -1}, set = {'SMEMBERS'},
          zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XRANGE', '-', '+'}}
        local states = {}
        for i, key in ipairs(KEYS) do
          local kind, expiry = redis.call('TYPE', key).ok, redis.pcall('PEXPIRETIME', key)
          if type(expiry) == 'table' then expiry = math.floor(redis.call('PTTL', key) / 43200000 + 0.5) end
          local value = cjson.encode(redis.call(reads[kind][1], key, unpack(reads[kind], 2)))
          states[i] = string.format('%s %s with the expiry %.0f', kind, value, expiry)
        end
        return table.concat(states, string.char(10))
        """;

    private const string ListScript = "return table.concat(redis.call('KEYS', ARGV[1]), string.char(10))";

    private static readonly string[] Types = ["string", "hash", "list", "set", "zset", "stream"];
    private static readonly string[] Lifetimes = ["permanent", "expiring"];

    private readonly string _application;
    private readonly int _database;
    private string[] _seeded = [];

    private ForeignKeys(RedisServer server, string prefix, int database, string? hashTag)
    {
        (Server, _database, _application) = (server, database, $"app-{server.Port}:");
        var tag = hashTag is null ? "" : $"{{{hashTag}}}:";
        Names =
        [
            .. from start in new[] { prefix, OutsidePrefix }
               from type in Types
               from lifetime in Lifetimes
               select $"{start}{_application}{tag}{type}:{lifetime}",
        ];
    }

    /// <summary>The server that was seeded.</summary>
    public RedisServer Server { get; }

    /// <summary>The keys, such as <c>lock:app-PORT:hash:expiring</c>.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Writes the keys to a server.</summary>
    /// <param name="hashTag">In a Redis Cluster, the tag of a slot that the server has.</param>
    public static async Task<ForeignKeys> SeedAsync(
        RedisServer server, string prefix = "lock:", int database = 0, string? hashTag = null)
    {
        var keys = new ForeignKeys(server, prefix, database, hashTag);
        await keys.ReseedAsync();
        return keys;
    }

    /// <summary>Writes different keys to each master of a quorum.</summary>
    public static Task<ForeignKeys[]> SeedAsync(IEnumerable<RedisServer> masters, string prefix = "lock:") =>
        Task.WhenAll(masters.Select(master => SeedAsync(master, prefix)));

    /// <summary>Fails unless each master has its own keys unchanged, and none that is named after another's.</summary>
    public static async Task AssertUntouchedAsync(params IReadOnlyList<ForeignKeys> masters)
    {
        var problems = await FindProblemsAsync(masters);
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    /// <summary>Describes each key that was changed on its master, or copied to another one.</summary>
    public static async Task<List<string>> FindProblemsAsync(params IReadOnlyList<ForeignKeys> masters)
    {
        List<string> problems = [];
        foreach (var keys in masters)
        {
            problems.AddRange(await keys.FindChangesAsync(keys.Server));
            foreach (var other in masters.Where(other => other.Server != keys.Server))
            {
                var copies = await keys.RunAsync(other.Server, ListScript, $"0 *{keys._application}*");
                problems.AddRange(copies.Select(name => $"{other.Server.EndPoint} got the foreign key {name}."));
            }
        }

        return problems;
    }

    /// <summary>Writes the keys again, after the test has wiped the server's data.</summary>
    public async Task ReseedAsync()
    {
        await RunOnKeysAsync(Server, SeedScript);
        _seeded = await RunOnKeysAsync(Server, ReadScript);
    }

    /// <summary>Describes each key whose type, value or expiry has changed.</summary>
    /// <param name="server">The seeded server, or a replica of it.</param>
    public async Task<IEnumerable<string>> FindChangesAsync(RedisServer server) =>
        Names.Zip(_seeded, await RunOnKeysAsync(server, ReadScript))
            .Where(static key => key.Second != key.Third)
            .Select(key => $"The foreign key {key.First} on {server.EndPoint} was {key.Second}, and is {key.Third}.");

    private Task<string[]> RunOnKeysAsync(RedisServer server, string script) =>
        RunAsync(server, script, $"{Names.Count} {string.Join(' ', Names)}");

    private async Task<string[]> RunAsync(RedisServer server, string script, string arguments)
    {
        var select = _database == 0 ? "" : $"redis.call('SELECT', {_database}) ";
        var reply = await server.AskAsync($"EVAL \"{select}{script.ReplaceLineEndings(" ")}\" {arguments}");
        return reply.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
