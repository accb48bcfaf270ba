using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests.Security;

/// <summary>Lock keys that are almost within a tenant's prefix.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class TenantBoundaryTests : IAsyncLifetime, IDisposable
{
    private readonly SimClock _clock = new();
    private readonly Keys _keys = new();
    private readonly LocalLockService _locks;
    private RunningServer? _server;

    public TenantBoundaryTests() => _locks = new(time: _clock);

    /// <summary>A tenant's prefix, and the beginning of keys that are outside it.</summary>
    public static TheoryData<string, string> NearMisses => new()
    {
        { "a/", "A/" },
        { "A/", "a/" },
        { "a/", "a" },
        { "a/", "a0" },
        { "a/", "ab/" },
        { "ab/", "a/" },
        { "a/", "xa/" },
        { "a/b/", "a/" },
        { "a/", "a%2F" },
        { "a/", "\uFF41/" },
        { "\u00E9/", "e\u0301/" },
    };

    private RunningServer Server => _server!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_server?.DisposeAsync() ?? default);

    public void Dispose() => _locks.Dispose();

    [Theory]
    [MemberData(nameof(NearMisses))]
    public async Task Lock_JustOutsideThePrefix_IsNeitherListedNorReadNorStreamed(string own, string other)
    {
        var tenant = KeyFor(own);
        _server = await RunningServer.StartAsync(settings: _keys.Settings);
        Server.Http.DefaultRequestHeaders.Authorization = new("Bearer", tenant);
        using var events = await EventReader.OpenAsync(Server);
        await TakeAsync($"{other}hidden");
        await TakeAsync($"{own}visible");

        foreach (var prefix in new[] { "", own, other, other[..1], $"{other}h" })
        {
            var (_, body) = await SendAsync(tenant, "GET", $"/v1/locks?prefix={Uri.EscapeDataString(prefix)}");
            Assert.DoesNotContain("hidden", body, StringComparison.Ordinal);
            Assert.Equal(
                own.StartsWith(prefix, StringComparison.Ordinal), body.Contains("visible", StringComparison.Ordinal));
        }

        var (read, _) = await SendAsync(tenant, "GET", $"/v1/locks/{Uri.EscapeDataString(other)}hidden");
        Assert.Equal(HttpStatusCode.Forbidden, read);
        Assert.Equal($"{own}visible", (await events.NextAsync()).Data.GetProperty("key").GetString());
        using var past = await EventReader.OpenAsync(Server, "?tail=10");
        Assert.Equal($"{own}visible", (await past.NextAsync()).Data.GetProperty("key").GetString());
    }

    /// <summary>The routes come from the server, so a new one is tested too.</summary>
    [Theory]
    [MemberData(nameof(NearMisses))]
    public async Task Lock_JustOutsideThePrefix_IsRefusedOnEveryRouteAndInEveryBody(string own, string other)
    {
        var tenant = KeyFor(own);
        await StartAsync();
        var routes = Server.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(static route => route.RoutePattern.RawText!.StartsWith(RawLockKey.Pattern, StringComparison.Ordinal))
            .SelectMany(static route => (route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [])
                .Select(method => (Method: method, Path: route.RoutePattern.RawText!)))
            .ToList();
        Assert.True(routes.Count > 12);

        foreach (var (key, isRefused) in new[] { ($"{other}k", true), ($"{own}k", false) })
        {
            foreach (var (method, path) in routes)
            {
                var (status, _) = await SendAsync(
                    tenant, method, path.Replace("{key}", Uri.EscapeDataString(key), StringComparison.Ordinal));
                Assert.Equal((path, isRefused), (path, status == HttpStatusCode.Forbidden));
            }

            foreach (var (path, body) in BodiesThatName(key, own))
            {
                var (_, answer) = await SendAsync(tenant, "POST", path, JsonSerializer.Serialize(body));
                Assert.Equal((path, isRefused), (path, answer.Contains("\"status\":403", StringComparison.Ordinal)));
            }
        }
    }

    /// <summary>The API keys have one name, so only their prefixes tell their cached overviews apart.</summary>
    [Theory]
    [MemberData(nameof(NearMisses))]
    public async Task Lock_JustOutsideThePrefix_IsInNeitherOverviewNorContention(string own, string other)
    {
        var (tenant, neighbour, both) = (KeyFor(own), KeyFor(other), KeyFor(own, other));
        await StartAsync();
        foreach (var key in new[] { $"{other}orders/hidden", $"{other}orders/hidden-too", $"{own}orders/visible" })
        {
            await TakeAsync(key);
            await _locks.AcquireAsync(key, Some.LockRequest(1, wait: 20, hold: 0));
        }

        _clock.Advance(0.5);

        Assert.InRange(await CountHeldAsync(neighbour), 2, 3);
        Assert.Equal((1, 3), (await CountHeldAsync(tenant), await CountHeldAsync(both)));
        foreach (var prefix in new[] { "", own, other, $"{other}orders/" })
        {
            var families = await ReadContentionAsync(tenant, prefix);
            var isShown = own.StartsWith(prefix, StringComparison.Ordinal);
            Assert.Equal(isShown ? 1 : 0, families.Sum(static family => family.Grants));
            Assert.Equal(
                isShown ? [$"{own}orders/visible"] : [],
                families.SelectMany(static family => family.Incidents).Select(static incident => incident.Key));
        }

        Assert.Equal(3, (await ReadContentionAsync(both)).Sum(static family => family.Grants));
    }

    [Theory]
    [MemberData(nameof(NearMisses))]
    public async Task Lock_JustOutsideThePrefix_IsNotShownAsAwaitedByAHolder(string own, string other)
    {
        var tenant = new ApiKeyEntry { Name = "tenant", Prefixes = [own] };
        await _locks.AcquireAsync($"{own}held", Some.LockRequest(1));
        var found = await _locks.GetAsync($"{own}held");
        var holder = found.Holder! with { WaitsFor = [$"{other}hidden", $"{own}visible"] };

        var shown = (found with { Holder = holder, Holders = [holder] }).For(tenant);

        Assert.All(
            shown.Holders.Append(shown.Holder!),
            each => Assert.Equal($"{own}visible", Assert.Single(each.WaitsFor).Value));
    }

    /// <summary>The totals may include waits under the other prefix, which the first tenant must not see.</summary>
    [Theory]
    [MemberData(nameof(NearMisses))]
    public void Waits_ThatAnApiKeyReportsForBothPrefixes_AreNotCountedUnderOne(string own, string other)
    {
        var both = new ApiKeyEntry { Name = "both", Prefixes = [own, other] };

        var family = ReportedFamilyResolver.NameOf(both, $"{own}orders/1", WaitsBody.OfAll);

        Assert.Equal(own.StartsWith(other, StringComparison.Ordinal) ? $"{other}*" : CallerSummary.AnyFamily, family);
    }

    private static (string Path, object Body)[] BodiesThatName(string key, string own)
    {
        var (leaseId, requestId) = (LeaseId.New().Reveal(), RequestId.New().Reveal());
        var deadlock = new { requestId, askedAt = "2030-01-31T12:00:00Z", held = new[] { new { key, leaseId } } };
        return
        [
            ("/v1/batch", new { calls = new[] { new { key, acquire = new { } } } }),
            ("/v1/batch", new { calls = new[] { new { key, release = new { leaseId } } } }),
            ("/v1/renew", new { renewals = new[] { new { key, leaseId, ttlMs = 1000 } } }),
            ($"/v1/locks/{Uri.EscapeDataString(own)}awaited/deadlock", deadlock),
        ];
    }

    private string KeyFor(params string[] prefixes) =>
        _keys.Add(new() { Name = "tenant", Role = ApiRole.Admin, Prefixes = [.. prefixes] });

    private async Task StartAsync() => _server = await RunningServer.StartAsync(
        _locks, services: all => all.AddSingleton<TimeProvider>(_clock), settings: _keys.Settings);

    private async Task TakeAsync(LockKey key)
    {
        var request = new LockRequest { Id = RequestId.New(), Ttl = LockLimits.Default.MaxTtl };
        Assert.True((await Server.Service.AcquireAsync(key, request)).IsGranted);
    }

    private async Task<(HttpStatusCode Status, string Body)> SendAsync(
        string apiKey, string method, string path, string? body = null)
    {
        using var response = await Keys.SendAsync(Server, apiKey, method, path, body);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task<long> CountHeldAsync(string apiKey)
    {
        using var response = await Keys.SendAsync(Server, apiKey, "GET", "/v1/overview");
        return (await response.Content.ReadFromJsonAsync(OverviewJson.Default.OverviewAnswer))!.Held;
    }

    private async Task<IReadOnlyList<FamilyContention>> ReadContentionAsync(string apiKey, string prefix = "")
    {
        using var response = await Keys.SendAsync(
            Server, apiKey, "GET", $"/v1/contention?prefix={Uri.EscapeDataString(prefix)}");
        return (await response.Content.ReadFromJsonAsync(MonitorJson.Default.LockContention))!.Families;
    }
}
