using System.Net.Http.Json;
using System.Text.Json.Nodes;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using LockActors.Wire;

namespace LockActors.Silo.Tests;

[Trait(TestLength.Name, TestLength.Medium)]
public sealed class TenantHistoryClusterTests
{
    private const int Orders = 40;

    private readonly ApiKeyEntry _tenant;
    private readonly string _secret;

    public TenantHistoryClusterTests() =>
        _tenant = ApiKeyEntry.Create(new() { Name = "tenant", Prefixes = ["tenants/42/"] }, out _secret);

    [RedisFact]
    public async Task Tenant_OfTwoServers_SeesItsHistoryOfBothThroughEither()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, _tenant);
        await using var second = await StartAsync(redis, _tenant);

        await UseAsync(first, second);

        Assert.Equal([$"tenants/42/orders/* {Orders}"], await ReadAsync(first));
        Assert.Equal([$"tenants/42/orders/* {Orders}"], await ReadAsync(second));
    }

    [RedisFact]
    public async Task Silo_ThatLacksTheApiKey_RecordsTheTenantFromItsFirstQueryOn()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis, _tenant);
        await using var second = await StartAsync(redis);
        Assert.Empty(await ReadAsync(first));

        await UseAsync(first, second);

        Assert.Equal([$"tenants/42/orders/* {Orders}"], await ReadAsync(first));
    }

    private static async Task<RunningSilo> StartAsync(RedisServer redis, params ApiKeyEntry[] keys)
    {
        var silo = await RunningSilo.StartUnreadyAsync(
            new SiloSettings { Clustering = ClusteringKind.Redis, Redis = redis.EndPoint },
            new StoreSettings { Kind = LeaseStoreKind.Redis, Masters = [redis.EndPoint] },
            server: new ServerSettings { Auth = new AuthSettings { Entries = keys } });
        await silo.IsReadyAsync();
        return silo;
    }

    private static async Task UseAsync(params RunningSilo[] silos)
    {
        for (var i = 0; i < Orders; i++)
        {
            var service = silos[i % silos.Length].Service;
            foreach (var tenant in (string[])["tenants/42/", "tenants/421/", "Tenants/42/"])
            {
                LockKey key = $"{tenant}orders/{i}";
                var request = new LockRequest
                {
                    Id = RequestId.New(),
                    Ttl = TimeSpan.FromMinutes(1),
                    Wait = ChildProcess.Patience,
                };
                Assert.NotNull((await service.AcquireAsync(key, request)).Grant);
            }
        }

        var page = await silos[0].Service.ListAsync(new() { Prefix = "tenants/42/" });
        Assert.Equal(silos.Length, page.Locks.DistinctBy(static each => each.Member).Count());
    }

    private async Task<IEnumerable<string>> ReadAsync(RunningSilo silo)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = silo.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", _secret);
        var report = await http.GetFromJsonAsync<JsonNode>("/v1/contention");
        return report!["families"]!.AsArray().Select(static family => $"{family!["name"]} {family["grants"]}");
    }
}
