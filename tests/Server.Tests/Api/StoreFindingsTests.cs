using System.Net.Http.Headers;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;

namespace LockActors.Server.Tests;

/// <summary><c>GET /v1/store-findings</c>.</summary>
public sealed class StoreFindingsTests
{
    [RedisFact]
    public async Task Findings_ForATenant_HaveTheProblemsAndNameNoServer()
    {
        var keys = new Keys();
        await using var redis = await SharedRedis.StartAsync();
        await redis.Redis.AskAsync("CONFIG SET maxmemory 1");
        await using var server = await RunningServer.StartAsync(redis.OfServer, settings: keys.Settings);
        server.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", keys.TenantBAndC);

        var text = "";
        await Poll.UntilAsync(
            async () => (text = await server.Http.GetStringAsync("/v1/store-findings"))
                .Contains("\"subject\":\"memory\",\"level\":\"error\"", StringComparison.Ordinal),
            () => $"an error, not {text}",
            ChildProcess.Patience);

        Assert.DoesNotContain(redis.Redis.EndPoint, text, StringComparison.Ordinal);
        Assert.DoesNotContain("\"info\"", text, StringComparison.Ordinal);
    }
}
