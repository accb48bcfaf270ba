using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reads for how long Redis servers have certainly kept their data.</summary>
internal static class DataAgeReader
{
    /// <summary>Reads the age of the youngest of several servers; zero if one of them does not answer.</summary>
    /// <param name="servers">Each server's connection, and a hash tag of one of its slots.</param>
    public static async ValueTask<TimeSpan> ReadAsync(
        IEnumerable<(RedisMaster Master, string Tag)> servers, TimeSpan timeout, TimeProvider time)
    {
        try
        {
            var ages = await Task.WhenAll(servers.Select(server => ReadAsync(server.Master, server.Tag, time)))
                .Observed().WaitAsync(timeout, time).ConfigureAwait(false);
            return ages.DefaultIfEmpty().Min();
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            return TimeSpan.Zero;
        }
    }

    private static async Task<TimeSpan> ReadAsync(RedisMaster master, string tag, TimeProvider time)
    {
        var connection = await master.Link.ConnectAsync().ConfigureAwait(false);
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var reply = await master.Link
            .EvaluateAsync(connection, ServerScripts.DataAge, [now, RedisValue.Null], [RedisKeys.Since(tag)])
            .ConfigureAwait(false);
        return TtlConverter.In((long)reply);
    }
}
