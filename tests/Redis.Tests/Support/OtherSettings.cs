using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A database, a key prefix and a channel prefix that all differ from the defaults.</summary>
internal static class OtherSettings
{
    public const int Database = 5;

    /// <summary>It has characters that are special in a pattern.</summary>
    public const string KeyPrefix = "Shop[1]/";

    /// <summary>The part of a connection string.</summary>
    public const string Words = "defaultDatabase=5,channelPrefix=app:";

    public static RedisLeaseOptions Apply(RedisLeaseOptions options) => options with
    {
        Masters = [.. options.Masters.Select(static master => $"{master},{Words}")],
        KeyPrefix = KeyPrefix,
    };

    /// <summary>A client of that database that knows only Redis.</summary>
    public static async Task<IDatabase> OtherDatabaseAsync(this RedisRig rig, int server = 0) =>
        (await rig.PlainAsync(server)).Multiplexer.GetDatabase(Database);
}
