using System.Net;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Refreshes the slot map of a Redis Cluster, for StackExchange.Redis and for the grace periods. By itself the
/// library can take longer to find a promoted replica than holders have to restore their leases, and it learns of a
/// moved slot only by using it.</summary>
internal sealed class ClusterTopology(ShardGracePeriods periods, TimeProvider time)
{
    private static readonly TimeSpan RefreshEvery = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether a shard answers a probe promptly. An error reply counts as an answer.</summary>
    public async Task<bool> AnswersSoonAsync(Task probe)
    {
        await probe.Observed().WaitAsync(RefreshEvery, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return probe.IsCompletedSuccessfully || probe.Exception?.InnerException is RedisServerException;
    }

    /// <summary>Asks other nodes for the map until a probe has ended.</summary>
    /// <exception cref="TimeoutException">A replica has been promoted, and the probe still waits for the old master.
    /// </exception>
    public async Task RefreshUntilAnsweredAsync(IConnectionMultiplexer connection, Task probe)
    {
        var masters = MastersOf(connection);
        Refresh(connection);
        while (!await AnswersSoonAsync(probe).ConfigureAwait(false) && !probe.IsCompleted)
        {
            if (!masters.IsSupersetOf(MastersOf(connection)))
            {
                throw new TimeoutException();
            }

            Refresh(connection);
        }
    }

    /// <summary>Asks the master of a shard for the map, because it is the first to know that a slot has left
    /// it.</summary>
    /// <returns>Whether it answered promptly.</returns>
    public async Task<bool> RefreshFromMasterAsync(IConnectionMultiplexer connection, GracePeriod grace)
    {
        var master = periods.MasterOf(grace);
        return Array.Find(connection.GetServers(), server => server.IsConnected && server.EndPoint.Equals(master))
            is { } found && await AnswersSoonAsync(AskAsync(connection, found)).ConfigureAwait(false);
    }

    /// <summary>Asks a random node, because any may be the one that does not answer.</summary>
    public void Refresh(IConnectionMultiplexer connection)
    {
        var servers = Array.FindAll(connection.GetServers(), static server => server.IsConnected);
        if (servers.Length > 0)
        {
            var server = servers[Random.Shared.Next(servers.Length)];
            BackgroundWork.Run(() => AskAsync(connection, server), static _ => { });
        }
    }

    private static HashSet<EndPoint> MastersOf(IConnectionMultiplexer connection) =>
        [.. connection.GetServers().Where(static server => !server.IsReplica).Select(static server => server.EndPoint)];

    /// <summary>Reads the map from one node. The client library also applies the reply.</summary>
    private async Task AskAsync(IConnectionMultiplexer connection, IServer server)
    {
        ClusterConfiguration? cluster;
        try
        {
            cluster = await server.ClusterNodesAsync().ConfigureAwait(false);
        }
        catch (RedisCommandException)
        {
            cluster = await ReconfigureAsync(connection, server).ConfigureAwait(false);
        }

        periods.Update(connection, cluster ?? throw new TimeoutException());
    }

    /// <summary>An application's connection without <c>allowAdmin</c> reads the map only when it configures itself. It
    /// ignores that request while an earlier one is under way.</summary>
    /// <returns>The server's new map, or null if none arrives promptly.</returns>
    private async Task<ClusterConfiguration?> ReconfigureAsync(IConnectionMultiplexer connection, IServer server)
    {
        var before = server.ClusterConfiguration;
        var until = time.Monotonic() + RefreshEvery;
        BackgroundWork.Run(() => connection.ConfigureAsync(), static _ => { });
        while (server.ClusterConfiguration == before && time.Monotonic() < until)
        {
            await Task.Delay(RefreshEvery / 10, time).ConfigureAwait(false);
        }

        return server.ClusterConfiguration == before ? null : server.ClusterConfiguration;
    }
}
