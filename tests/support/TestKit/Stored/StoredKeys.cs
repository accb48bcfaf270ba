using System.Text.Json;
using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace LockActors.TestKit;

/// <summary>Restores the Redis keys of an earlier release. Each line has a key, its type, its TTL in milliseconds (-1:
/// none) and its value. If it also has the time at which it was read, the times in its value are moved to the present.
/// </summary>
public static partial class StoredKeys
{
    /// <summary>A key with a shorter TTL could expire during a test.</summary>
    private const long ShortestTtlMs = 300_000;

    /// <param name="age">How far before the present the times in the values are placed.</param>
    public static async Task LoadAsync(IDatabase database, string release, string name, TimeSpan age = default)
    {
        // A journal is trusted only if it expires with its lock, however long the loading takes.
        var now = TimeProvider.System.GetUtcNow();
        foreach (var line in StoredData.Read(release, name).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            using var json = JsonDocument.Parse(line);
            var (key, value) = (json.RootElement.GetProperty("key").GetString(), json.RootElement.GetProperty("value"));
            switch (json.RootElement.GetProperty("type").GetString())
            {
                case "string" when json.RootElement.TryGetProperty("atMs", out var at):
                    var shift = (now - age).ToUnixTimeMilliseconds() - at.GetInt64();
                    await database.StringSetAsync(
                        key, UnixTime().Replace(value.GetString()!, time => $"{long.Parse(time.Value, null) + shift}"));
                    break;
                case "string":
                    await database.StringSetAsync(key, value.GetString());
                    break;
                case "hash":
                    await database.HashSetAsync(key, [.. value.EnumerateObject().Select(EntryOf)]);
                    break;
                case "list":
                    await database.ListRightPushAsync(
                        key, [.. value.EnumerateArray().Select(static entry => (RedisValue)entry.GetString())]);
                    break;
                case var type:
                    throw new FormatException($"{key} is a {type}.");
            }

            if (json.RootElement.GetProperty("ttlMs").GetInt64() is > 0 and var ttl)
            {
                await database.KeyExpireAsync(key, now.UtcDateTime.AddMilliseconds(Math.Max(ttl, ShortestTtlMs)));
            }
        }
    }

    /// <summary>Makes the loaded keys name this Redis. The id of the one that wrote them would look like a failover,
    /// after which a journal may be incomplete.</summary>
    public static Task AdoptReplicationIdAsync(IDatabase database) => database.ScriptEvaluateAsync(
        """
        local id = string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)')
        for _, key in ipairs(redis.call('KEYS', '*:master')) do redis.call('SETRANGE', key, 0, id) end
        """);

    private static HashEntry EntryOf(JsonProperty field) => new(field.Name, field.Value.GetString());

    [GeneratedRegex(@"\b\d{13}\b")]
    private static partial Regex UnixTime();
}
