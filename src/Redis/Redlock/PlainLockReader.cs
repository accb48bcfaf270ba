using StackExchange.Redis;

namespace LockActors.Redis.Redlock;

/// <summary>Reads locks from one master without a script, which a read-only user could not run.</summary>
/// <remarks>Its methods return null if the master does not answer.</remarks>
internal sealed class PlainLockReader(RedisMaster master, RedisLeaseOptions options, TimeProvider time)
{
    public string Name => master.Name;

    /// <summary>A lock that the user may not read, and that therefore counts as free; null if there is none.</summary>
    public string? Forbidden { get; private set; }

    /// <summary>Reads only the fence record, and not the value, which may be an application's data.</summary>
    public Task<MasterState?> ReadFenceAsync(LockKey key) => TryAsync(key, static async (database, names) =>
        new("", TimeSpan.Zero, await GetAsync(database, names[1]).ConfigureAwait(false)));

    /// <summary>Reads a lock. A key of another type, or without an expiry, counts as free.</summary>
    public Task<MasterState?> ReadAsync(LockKey key) => TryAsync(key, static async (database, names) =>
    {
        var left = await database.KeyTimeToLiveAsync(names[0]).ConfigureAwait(false);
        var held = left is null ? Task.FromResult("") : GetAsync(database, names[0]);
        var texts = await Task.WhenAll(held, GetAsync(database, names[1])).ConfigureAwait(false);
        return new(texts[0], left ?? TimeSpan.Zero, texts[1]);
    });

    private static async Task<string> GetAsync(IDatabase database, RedisKey name)
    {
        try
        {
            return (string?)await database.StringGetAsync(name).ConfigureAwait(false) ?? "";
        }
        catch (RedisServerException error) when (error.Message.StartsWith("WRONGTYPE", StringComparison.Ordinal))
        {
            return "";
        }
    }

    private async Task<MasterState?> TryAsync(LockKey key, Func<IDatabase, RedisKey[], Task<MasterState>> read)
    {
        try
        {
            var connection = await master.Link.ConnectAsync().ConfigureAwait(false);
            return await read(connection.GetDatabase(), RedisKeys.AllOf(key, options.KeyPrefix)).Observed()
                .WaitAsync(master.TimeFor(options.CommandTimeout), time).ConfigureAwait(false);
        }
        catch (Exception error) when (RedisErrorParser.IsForbidden(error))
        {
            Forbidden ??= key.Value;
            return new("", TimeSpan.Zero, "");
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            return null;
        }
    }
}
