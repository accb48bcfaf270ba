using System.Net;
using LockActors.Actors;
using LockActors.Server.Security;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Server.Tests.Security;

/// <summary>Two API keys of one name are those of one caller, whose key is replaced.</summary>
public sealed class RotatedKeyTests
{
    private readonly Keys _keys = new();

    [Fact]
    public async Task SecondKey_OfTheSameName_GoesOnWithWhatTheFirstBegan()
    {
        var tenant = new ApiKeyEntry { Name = "app", Role = ApiRole.Lock, Prefixes = ["app/", "jobs/"], MaxLocks = 1 };
        var first = _keys.Add(tenant);
        var second = _keys.Add(tenant with { Prefixes = ["jobs/", "app/"], MaxLocks = 2 });
        await using var server = await RunningServer.StartAsync(settings: _keys.Settings);
        var body = $"{{\"requestId\":\"{RequestId.New().Reveal()}\",\"ttlMs\":600000}}";

        using var taken = await Keys.SendAsync(server, first, "POST", "/v1/locks/app%2F1/acquire", body);
        using var again = await Keys.SendAsync(server, second, "POST", "/v1/locks/app%2F1/acquire", body);
        using var full = await Keys.SendAsync(server, first, "POST", "/v1/locks/app%2F2/acquire", "{}");
        using var more = await Keys.SendAsync(server, second, "POST", "/v1/locks/app%2F2/acquire", "{}");

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (taken.StatusCode, again.StatusCode));
        Assert.Equal(HttpStatusCode.TooManyRequests, full.StatusCode);
        Assert.Equal(HttpStatusCode.OK, more.StatusCode);
    }

    [Theory]
    [InlineData("requestId")]
    [InlineData("reentrancyScope")]
    public async Task EmbeddedServer_WithTwoRolesOfOneName_WarnsAndKeepsTheCallersApart(string field)
    {
        var other = _keys.Add(new ApiKeyEntry { Name = "locker", Role = ApiRole.Admin });
        using var log = new LogLines(LogLevel.Warning);
        await using var server = await RunningServer.StartAsync(
            configure: options => options.Keys = _keys.Entries,
            services: services => services.AddSingleton<ILoggerProvider>(log));
        Assert.Single(log.All, static line => line.Contains("keys named locker", StringComparison.Ordinal));
        var body = $"{{\"{field}\":\"{Guid.NewGuid()}\",\"ttlMs\":600000}}";

        using var taken = await Keys.SendAsync(server, _keys.Locker, "POST", "/v1/locks/k/acquire", body);
        using var rival = await Keys.SendAsync(server, other, "POST", "/v1/locks/k/acquire", body);
        using var again = await Keys.SendAsync(server, _keys.Locker, "POST", "/v1/locks/k/acquire", body);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (taken.StatusCode, again.StatusCode));
        Assert.Equal(HttpStatusCode.Conflict, rival.StatusCode);
    }

    [Fact]
    public void Key_WithANewRoleAndPrefixes_KeepsItsRequestIds()
    {
        var before = new ApiKeyEntry { Name = "app", Role = ApiRole.Lock, Prefixes = ["app/"] };
        var after = before with { Role = ApiRole.Admin, Prefixes = ["app/", "jobs/"] };

        Assert.Equal(before.Bind(Some.Request(1)), after.Bind(Some.Request(1)));
    }

    [Fact]
    public async Task Counts_AreKeptForWhatAKeyMaySee()
    {
        using var service = new LocalLockService();
        var overviews = new TenantOverviewCache(service, TimeProvider.System);
        await service.AcquireAsync("a/1", new LockRequest { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(1) });

        var ofA = await overviews.OfAsync(new ApiKeyEntry { Name = "x", Prefixes = ["a/"] }, default);
        var ofB = await overviews.OfAsync(new ApiKeyEntry { Name = "x", Prefixes = ["b/"] }, default);

        Assert.Equal((1, 0), (ofA.Held, ofB.Held));
    }
}
