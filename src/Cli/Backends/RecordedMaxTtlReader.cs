using LockActors.Redis;

namespace LockActors.Cli.Backends;

/// <summary>Reads the <c>MaxTtl</c> that the processes of a quorum have recorded on its masters.</summary>
internal static class RecordedMaxTtlReader
{
    /// <summary>Returns the longest value; null if no master that answers has one.</summary>
    public static async Task<TimeSpan?> ReadAsync(RedisLeaseOptions options, TimeProvider time) =>
        (await Task.WhenAll(options.Sources(time).Select(source => ReadAsync(source, options.KeyPrefix)))
            .ConfigureAwait(false)).Max();

    private static async Task<TimeSpan?> ReadAsync(ConnectionSource source, string prefix)
    {
        await using var disposal = source.ConfigureAwait(false);
        try
        {
            var connection = await source.ConnectAsync().ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            var text = await connection.GetDatabase().StringGetAsync(RedisKeys.MaxTtl(prefix)).ConfigureAwait(false);
            return text.TryParse(out long value) && value >= 1000 && value <= TimeSpan.MillisecondsPerDay
                ? TimeSpan.FromMilliseconds(value)
                : null;
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            // The command itself reports a master that is unreachable.
            return null;
        }
    }
}
