using System.Text.Json;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Restores the Redis keys of an earlier release. Each line has a key, its type, its TTL in milliseconds (-1:
/// none) and its value.</summary>
internal static class StoredKeys
{
    public static async Task LoadAsync(IDatabase database, string release, string name)
    {
        foreach (var line in StoredData.Read(release, name).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            using var json = JsonDocument.Parse(line);
            var (key, value) = (json.RootElement.GetProperty("key").GetString(), json.RootElement.GetProperty("value"));
            switch (json.RootElement.GetProperty("type").GetString())
            {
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
                await database.KeyExpireAsync(key, TimeSpan.FromMilliseconds(ttl));
            }
        }
    }

    private static HashEntry EntryOf(JsonProperty field) => new(field.Name, field.Value.GetString());
}
