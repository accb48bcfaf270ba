using System.Net;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Keeps the client library's map of a Redis Cluster current while a shard does not answer. By itself the
/// library can take longer to find a promoted replica than holders have to restore their leases.</summary>
internal static class ClusterTopology
{
    private static readonly TimeSpan RefreshEvery = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether a shard answers a probe within a moment. An error reply is an answer too.</summary>
    public static async Task<bool> AnswersSoonAsync(Task probe, TimeProvider time)
    {
        Background.Watch(probe, static _ => { });
        await probe.WaitAsync(RefreshEvery, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return probe.IsCompletedSuccessfully || probe.Exception?.InnerException is RedisServerException;
    }

    /// <summary>Asks other nodes for the map until a probe has ended.</summary>
    /// <exception cref="TimeoutException">A replica has been promoted, and the probe still waits for the old master.
    /// </exception>
    public static async Task RefreshUntilAnsweredAsync(IConnectionMultiplexer connection, Task probe, TimeProvider time)
    {
        var masters = MastersOf(connection);
        Refresh(connection);
        while (!await AnswersSoonAsync(probe, time).ConfigureAwait(false) && !probe.IsCompleted)
        {
            if (!masters.IsSupersetOf(MastersOf(connection)))
            {
                throw new TimeoutException();
            }

            Refresh(connection);
        }
    }

    private static HashSet<EndPoint> MastersOf(IConnectionMultiplexer connection) =>
        [.. connection.GetServers().Where(static server => !server.IsReplica).Select(static server => server.EndPoint)];

    /// <summary>Asks a random node, because any may be the one that does not answer. The library takes the reply over.
    /// </summary>
    private static void Refresh(IConnectionMultiplexer connection)
    {
        var servers = Array.FindAll(connection.GetServers(), static server => server.IsConnected);
        if (servers.Length > 0)
        {
            var server = servers[Random.Shared.Next(servers.Length)];
            Background.Run(() => server.ClusterNodesAsync(), static _ => { });
        }
    }
}
