using System.Net.Http.Json;
using System.Text.Json.Nodes;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

[Trait(TestLength.Name, TestLength.Medium)]
public sealed class WaitReportClusterTests
{
    private const int Reports = 10;

    [RedisFact]
    public async Task Reports_ToOneServer_AreCountedOnceInTheCluster()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis);
        await using var second = await StartAsync(redis);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = first.Address };

        for (var i = 0; i < Reports; i++)
        {
            using var response = await http.PostAsJsonAsync(
                $"/v1/locks/orders/{i}/waits", new { waitedMs = 1000, timeouts = 2 });
            response.EnsureSuccessStatusCode();
        }

        var report = await http.GetFromJsonAsync<JsonNode>(new Uri(second.Address, "/v1/contention"));
        var orders = report!["families"]!.AsArray().Single(static each => (string?)each!["name"] == "orders/*")!;
        Assert.Equal((1000.0 * Reports, 2 * Reports), ((double)orders["timeWaitedMs"]!, (int)orders["timeouts"]!));
    }

    private static async Task<RunningSilo> StartAsync(RedisServer redis)
    {
        var silo = await RunningSilo.StartUnreadyAsync(
            new SiloSettings { Clustering = ClusteringKind.Redis, Redis = redis.EndPoint },
            new StoreSettings { Kind = LeaseStoreKind.Redis, Masters = [redis.EndPoint] });
        await silo.IsReadyAsync();
        return silo;
    }
}
