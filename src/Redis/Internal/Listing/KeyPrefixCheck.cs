namespace LockActors.Redis;

/// <summary>Tells white space that ends a key prefix by accident from a deliberate one, by the keys that earlier
/// processes have left in Redis.</summary>
internal static class KeyPrefixCheck
{
    /// <summary>Whether the prefix has been used only without its trailing white space. False if that is
    /// unknown.</summary>
    public static async Task<bool> IsMistypedAsync(RedisLeaseOptions options, TimeProvider time)
    {
        if (TrailingWhiteSpace.Of(options.KeyPrefix) is null)
        {
            return false;
        }

        var uses = await Task.WhenAll(options.Sources(time).Select(source => ReadAsync(source, options.KeyPrefix)))
            .ConfigureAwait(false);
        return uses.Any(static use => use.Trimmed) && !uses.Any(static use => use.AsGiven);
    }

    private static async Task<(bool AsGiven, bool Trimmed)> ReadAsync(ConnectionSource source, string prefix)
    {
        await using var disposal = source.ConfigureAwait(false);
        var connection = await source.ConnectAsync().ConfigureAwait(false);
        try
        {
            return (await IsUsedAsync(prefix).ConfigureAwait(false),
                await IsUsedAsync(prefix.TrimEnd()).ConfigureAwait(false));
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            return default;
        }
        finally
        {
            await source.CloseAsync(connection).ConfigureAwait(false);
        }

        async Task<bool> IsUsedAsync(string tag) =>
            (await connection.GetDatabase().StringGetAsync(RedisKeys.Serving(tag)[0]).ConfigureAwait(false)).HasValue
            || (await connection.GetDatabase().StringGetAsync(RedisKeys.MaxTtl(tag)).ConfigureAwait(false)).HasValue;
    }
}
