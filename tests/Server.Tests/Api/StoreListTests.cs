using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using LockActors.Wire;

namespace LockActors.Server.Tests;

/// <summary><c>GET /v1/locks?includeStore=true</c>.</summary>
public sealed class StoreListTests
{
    private const string Path = "/v1/locks?includeStore=true";

    [RedisFact]
    public async Task List_OfALeaseOfAnApplication_MarksItAndLeavesTheDefaultAsItWas()
    {
        await using var redis = await SharedRedis.StartAsync();
        await using var server = await RunningServer.StartAsync(redis.OfServer);
        var grant = await redis.TakeAsync("k");

        var usual = await server.Http.GetStringAsync("/v1/locks");
        var text = await server.Http.GetStringAsync(Path);

        Assert.Equal("""{"locks":[]}""", usual);
        Assert.Contains($"\"token\":{grant.Token}", text, StringComparison.Ordinal);
        Assert.Contains("\"heldElsewhere\":true", text, StringComparison.Ordinal);
        Assert.DoesNotContain(grant.LeaseId.Reveal(), text, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Get_OfALeaseOfAnApplication_ShowsItWithoutTakingItOver()
    {
        await using var redis = await SharedRedis.StartAsync();
        await using var server = await RunningServer.StartAsync(redis.OfServer);
        await redis.TakeAsync("k");

        var found = await server.Http.GetFromJsonAsync("/v1/locks/k?includeStore=true", WireJson.Default.LockItem);

        Assert.Equal(("application", true, null), (found!.Holder!.Name, found.HeldElsewhere, found.Member));
        Assert.Equal("""{"locks":[]}""", await server.Http.GetStringAsync("/v1/locks"));
        Assert.Empty((await redis.OfServer.ActivityAsync("k")).Events);
    }

    [RedisFact]
    public async Task List_OfATenant_HasItsPrefixesOnlyAndNamesNoServer()
    {
        var keys = new Keys();
        await using var redis = await SharedRedis.StartAsync();
        await using var server = await RunningServer.StartAsync(redis.OfServer, settings: keys.Settings);
        server.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", keys.TenantBAndC);
        await Task.WhenAll(redis.TakeAsync("a/1"), redis.TakeAsync("b/1"), redis.TakeAsync("c/1"));

        var page = await server.Http.GetFromJsonAsync(Path, WireJson.Default.LockItemPage);
        using var foreign = await server.Http.GetAsync($"{Path}&prefix=a/");
        await redis.Redis.AskAsync("ACL SETUSER default -scan");
        var failed = await server.Http.GetFromJsonAsync(Path, WireJson.Default.LockItemPage);

        Assert.Equal(["b/1", "c/1"], page!.Locks.Select(static found => found.Key));
        Assert.Equal(HttpStatusCode.Forbidden, foreign.StatusCode);
        Assert.Equal("the lease store could not be read completely", failed!.StoreProblem);
    }

    [Theory]
    [InlineData("/v1/locks?includeStore=yes")]
    [InlineData("/v1/locks/k?includeStore=1")]
    public async Task IncludeStore_ThatIsNoBoolean_IsRefusedByName(string path)
    {
        await using var server = await RunningServer.StartAsync();

        using var answer = await server.Http.GetAsync(path);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains(
            "includeStore must be true or false", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
