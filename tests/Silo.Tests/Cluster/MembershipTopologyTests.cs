using System.Text.Json;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>Silos that find each other, and keep their leases, in a Redis of several servers.</summary>
public sealed class MembershipTopologyTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Silos_OverSentinel_AreOneCluster()
    {
        await using var redis = await RedisSentinel.StartAsync();

        await AssertOneClusterAsync(redis.ConnectionString);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Silos_OnARedisCluster_AreOneCluster()
    {
        await using var redis = await RedisCluster.StartAsync();

        await AssertOneClusterAsync($"redis://{redis.ConnectionString}");
    }

    private static async Task AssertOneClusterAsync(string redis)
    {
        var settings = new SiloSettings { Clustering = ClusteringKind.Redis, Redis = redis };
        var store = new StoreSettings { Masters = [redis], GracePeriod = TimeSpan.Zero };

        var silos = await Task.WhenAll(
            RunningSilo.StartAsync(settings, store), RunningSilo.StartAsync(settings, store));

        foreach (var silo in silos)
        {
            await Poll.UntilAsync(
                async () => await MembersAsync(silo) == silos.Length, "the other silo among the members", Patience);
        }

        await Task.WhenAll(silos.Select(static silo => silo.DisposeAsync().AsTask()));
    }

    private static async Task<int> MembersAsync(RunningSilo silo)
    {
        using var cluster = JsonDocument.Parse((await silo.AskAsync("/v1/cluster")).Body);
        return cluster.RootElement.GetProperty("members").GetArrayLength();
    }
}
