using System.Net;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>What the script behind <c>./run.sh --silos N</c> starts.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ClusterScriptTests : IAsyncLifetime
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private ClusterScript? _cluster;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _cluster = await ClusterScript.StartAsync();
        }
    }

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [RedisFact]
    public async Task Cluster_WithoutAStore_SharesItsLocksInARedisOfItsOwn_AndDrainsOnASignal()
    {
        var redis = await _cluster!.Script.HearAsync("Redis: ");

        await AssertSharesLocksAsync(_http, _cluster);

        Assert.Equal(0, await _cluster.StopAsync());
        var port = int.Parse(redis.Split(' ')[0].Split(':')[1], null);
        Assert.True(FreePorts.IsFree(port), "The script's Redis still runs.");
    }

    /// <summary>Takes a lock of one silo and sees it on the other.</summary>
    internal static async Task AssertSharesLocksAsync(HttpClient http, ClusterScript cluster)
    {
        using var body = new StringContent("{\"ttlMs\":600000}", null, "application/json");
        using var acquired = await http.PostAsync($"http://127.0.0.1:{cluster.Port}/v1/locks/k/acquire", body);
        Assert.Equal(HttpStatusCode.OK, acquired.StatusCode);
        Assert.Contains(
            "\"state\":\"held\"", await http.GetStringAsync($"http://127.0.0.1:{cluster.Port + 1}/v1/locks/k"),
            StringComparison.Ordinal);
    }
}
