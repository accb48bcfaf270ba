namespace LockActors.TestKit;

public sealed partial class RedisCluster
{
    /// <summary>Whether a server says that it is a master.</summary>
    public async Task<bool> IsMasterAsync(int server) =>
        (await _servers[server].AskAsync("INFO replication")).Contains("role:master", StringComparison.Ordinal);

    /// <summary>Waits until a replica has been promoted.</summary>
    public Task UntilMasterAsync(int replica) =>
        Poll.UntilAsync(() => IsMasterAsync(replica), $"the promotion of server {replica}", Patience);

    /// <summary>Waits until all servers agree on the roles and the slots, none is suspected of a failure, and each
    /// replica has its master's data.</summary>
    /// <returns>The numbers of each replica and its master.</returns>
    public async Task<(int Master, int Replica)[]> UntilSettledAsync()
    {
        string[] views = [];
        await Poll.UntilAsync(
            async () =>
            {
                views = await Task.WhenAll(_servers.Select(ViewOfAsync));
                return views.Distinct().Count() == 1 && !views[0].Contains("fail", StringComparison.Ordinal)
                    && !(await Task.WhenAll(_servers.Select(static server => server.AskAsync("INFO replication"))))
                        .Any(static info => info.Contains("master_link_status:down", StringComparison.Ordinal));
            },
            () => $"the cluster to settle:\n{string.Join("\n\n", views.Distinct())}",
            Patience);
        var nodes = Array.ConvertAll(views[0].Split('\n'), static line => line.Split(' '));
        return
        [
            .. nodes.Where(static node => node[2] == "slave")
                .Select(node => (NumberOf(nodes.Single(master => master[0] == node[3])), NumberOf(node))).Order(),
        ];

        int NumberOf(string[] node) =>
            _servers.FindIndex(server => node[1].StartsWith($"{server.AnnouncedEndPoint}@", StringComparison.Ordinal));
    }

    /// <summary>A line for each node, with its id, address, flags, master and slots.</summary>
    private static async Task<string> ViewOfAsync(RedisServer server) => string.Join(
        '\n',
        (await server.AskAsync("CLUSTER NODES")).Replace("myself,", "", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => line.Split(' '))
            .Select(static words => string.Join(' ', words[..4].Concat(words[8..])))
            .Order(StringComparer.Ordinal));
}
