using System.Net;
using LockActors.Actors;
using LockActors.Client;
using LockActors.Client.Http;
using LockActors.Server.Tests.Security;
using LockActors.Wire;

namespace LockActors.Server.Tests;

/// <summary>Requests without a TTL, where the service or the API key does not allow the default of 30 s.</summary>
public sealed class DefaultTtlTests
{
    private readonly Keys _keys = new();

    [Theory]
    [InlineData(20, null)]
    [InlineData(600, 20)]
    [InlineData(20, 25)]
    public async Task Request_WithoutTtlMs_GetsTheLongestAllowedTtl(int ofService, int? ofKey)
    {
        var key = AddKey(ofKey);
        using var service = NewService(ofService);
        await using var server = await RunningServer.StartAsync(service, settings: _keys.Settings);
        var grant = (await service.AcquireAsync("held", new() { Id = RequestId.New(), Ttl = Seconds(19) })).Grant!;
        var lease = $"\"leaseId\":\"{grant.LeaseId.Reveal()}\"";
        (string Path, string Body, string Answer)[] requests =
        [
            ("locks/a/acquire", "{}", "\"ttlMs\":20000"),
            ("batch", """{"calls":[{"key":"b","acquire":{}}]}""", "\"ttlMs\":20000"),
            ("locks/held/renew", $"{{{lease}}}", "renewed"),
            ("locks/held/resume", $"{{{lease}}}", "renewed"),
            ("renew", $"{{\"renewals\":[{{\"key\":\"held\",{lease}}}]}}", "renewed"),
        ];

        foreach (var (path, body, answer) in requests)
        {
            using var response = await Keys.SendAsync(server, key, "POST", $"/v1/{path}", body);
            Assert.Contains(answer, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        using var named = await Keys.SendAsync(server, key, "POST", "/v1/locks/c/acquire", """{"ttlMs":30000}""");
        Assert.Equal(HttpStatusCode.BadRequest, named.StatusCode);
    }

    [Theory]
    [InlineData(20, null)]
    [InlineData(600, 20)]
    [InlineData(20, 25)]
    public async Task Client_WithoutATtl_GetsTheLongestAllowedTtl(int ofService, int? ofKey)
    {
        var key = AddKey(ofKey);
        using var service = NewService(ofService);
        await using var server = await RunningServer.StartAsync(service, settings: _keys.Settings);
        using var http = new HttpLockService(server.Address, new HttpLockOptions { ApiKey = key });
        using var client = new LockClient(http);

        await using var handle = await client.AcquireAsync("k");

        Assert.Equal(Seconds(20), (await service.GetAsync("k")).Holders[0].Ttl);
    }

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);

    private static LocalLockService NewService(int maxTtl) =>
        new(new LocalLockOptions { Limits = new() { MaxTtl = Seconds(maxTtl) } });

    private string AddKey(int? maxTtl) => _keys.Add(new ApiKeyEntry
    {
        Name = "short",
        Role = ApiRole.Lock,
        MaxTtl = maxTtl is { } seconds ? Seconds(seconds) : null,
    });
}
