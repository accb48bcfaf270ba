using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A cluster of one node, which does not know its own address because it has never met another node.</summary>
public sealed class LoneClusterNodeTests(LoneClusterNodeTests.OneNode cluster)
    : IClassFixture<LoneClusterNodeTests.OneNode>
{
    [RedisFact]
    public async Task Acquire_WithAGracePeriod_IsGranted()
    {
        await using var rig = new RedisRig { Servers = [] };
        await cluster.Redis.Servers[0].ServeAtOnceAsync();
        var service = rig.Service(options => options with
        {
            Masters = [$"{cluster.Redis.ConnectionString},{PatientRedis.Words}"],
            YoungMasters = YoungMasters.Exclude,
        });

        var reply = await service.TryAsync("a");

        Assert.True(reply.IsGranted, reply.Cause);
    }

    [RedisFact]
    public async Task List_WithTheStore_FindsTheLockOfAnotherProcess()
    {
        await using var rig = new RedisRig { Servers = [] };
        await rig.Service(OnTheNode).TakeAsync("listed");

        var page = await rig.Service(OnTheNode).ListAsync(new LockQuery { Prefix = "listed", IncludeStore = true });

        Assert.Equal((1, null), (page.Locks.Count, page.StoreProblem));

        RedisLeaseOptions OnTheNode(RedisLeaseOptions options) =>
            options with { Masters = [$"{cluster.Redis.ConnectionString},{PatientRedis.Words}"] };
    }

    public sealed class OneNode() : ServersFixture<RedisCluster>(static () => RedisCluster.StartAsync(masters: 1));
}
