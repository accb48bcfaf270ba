using System.Net;
using System.Net.Http.Json;
using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests;

/// <summary>The route by which a client reports the waits inside it.</summary>
public sealed class WaitsApiTests : IAsyncLifetime, IDisposable
{
    private const string OneSecond = """{"waitedMs":1000}""";

    private readonly SimClock _clock = new();
    private readonly Keys _keys = new();
    private readonly LocalLockService _service;
    private RunningServer _server = null!;

    public WaitsApiTests() => _service = new(time: _clock);

    public static TheoryData<string, string, string> BadFields => new()
    {
        { "\"waitedMs\":null", "waitedMs", "required" },
        { "\"waitedMs\":-1", "waitedMs", "from 0 to 10000000000" },
        { "\"waitedMs\":10000000001", "waitedMs", "from 0 to 10000000000" },
        { "\"waitedMs\":1e30", "waitedMs", "whole number" },
        { "\"timeouts\":-1", "timeouts", "from 0 to 10000000" },
        { "\"timeouts\":\"many\"", "timeouts", "from 0 to 10000000" },
        { "\"unanswered\":10000001", "unanswered", "from 0 to 10000000" },
        { "\"reportId\":-1", "reportId", "from 0 to 9007199254740991" },
        { "\"overloaded\":10000001", "overloaded", "from 0 to 10000000" },
        { "\"scope\":\"b/*\"", "scope", "key, family or all" },
        { "\"family\":\"b/*\"", "family", "not a field" },
        { "\"handOffs\":[null]", "handOffs", "handOffs[0]: null" },
        { "\"handOffs\":{}", "handOffs", "a list of objects" },
        { """ "handOffs":[{"count":1}]""", "handOffs", "waitMs is required" },
        { """ "handOffs":[{"waitMs":86400001,"count":1}]""", "handOffs", "from 0 to 86400000" },
        { """ "failedWaits":[{"waitMs":1,"count":-1}]""", "failedWaits", "count is -1" },
        { $"\"failedWaits\":{Many("""{"waitMs":1,"count":1}""", 65)}", "failedWaits", "0 to 64" },
        { $"\"holders\":{Many("""{"name":"a","waitCausedMs":1}""", 17)}", "holders", "0 to 16" },
        { $$""" "holders":[{"name":"{{new string('a', 65)}}","waitCausedMs":1}]""", "holders", "the limit is 64" },
        { """ "holders":[{"name":"a\n","waitCausedMs":1}]""", "holders", "control characters" },
        { """ "holders":[{"name":"a","waitCausedMs":-1}]""", "holders", "from 0 to 10000000000" },
        { """ "waitedMs":0,"handOffs":[{"waitMs":86400000,"count":10000000}]""", "waitedMs", "waits in handOffs" },
        { """ "waitedMs":9,"unanswered":1,"failedWaits":[{"waitMs":90,"count":2}]""", "waitedMs", "failedWaits" },
        { """ "waitedMs":9,"holders":[{"name":"a","waitCausedMs":90}]""", "waitedMs", "waits in holders" },
        { """ "backlog":[]""", "backlog", "an object with clientId" },
        { """ "backlog":{"process":"a","count":1}""", "backlog", "clientId is required" },
        { """ "backlog":{"clientId":1,"process":"a\n","count":1}""", "backlog", "control characters" },
        { """ "backlog":{"clientId":1,"process":"a","count":100001}""", "backlog", "from 0 to 100000" },
        { """ "backlog":{"clientId":1,"process":"a","count":1,"failed":-1}""", "backlog", "failed is -1" },
    };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _service.Dispose();

    [Theory]
    [MemberData(nameof(BadFields))]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Report_WithABadField_IsRefusedByNameAndCountsNothing(string json, string field, string limit)
    {
        await StartAsync();

        using var response = await PostAsync(
            _keys.Locker, "a/1", field == "waitedMs" ? $"{{{json}}}" : $"{{\"waitedMs\":1,{json}}}");

        var problem = (await response.Content.ReadFromJsonAsync(WireJson.Default.WireProblem))!;
        Assert.Equal((400, field), (problem.Status, problem.Field));
        Assert.Contains(limit, problem.Detail, StringComparison.Ordinal);
        Assert.Empty(await ReadAsync(_keys.Reader));
    }

    [Fact]
    public async Task Report_AtEveryLimit_IsCounted()
    {
        await StartAsync();
        var waits = Many("""{"waitMs":5,"count":10000000}""", 64);
        var longest = Many("""{"waitMs":86400000,"count":1}""", 64);
        var holders = Many($$"""{"name":"{{new string('a', 64)}}","waitCausedMs":625000000}""", 16);

        await ReportAsync(_keys.Locker, "a/1", $$"""
            {"waitedMs":10000000000,"timeouts":10000000,"overloaded":10000000,
             "handOffs":{{waits}},"failedWaits":{{longest}},"holders":{{holders}}}
            """);

        var family = Assert.Single(await ReadAsync(_keys.Reader));
        Assert.Equal(
            (1e10, 640_000_000, 10_000_000, 10_000_000),
            (family.TimeWaited.TotalMilliseconds, family.Grants, family.Timeouts, family.Failures!.Overloaded));
    }

    [Theory]
    [InlineData(true, false, 10_000_000, 0)]
    [InlineData(true, true, 10_000_000, 1024)]
    [InlineData(true, true, 20, 20)]
    [InlineData(false, false, 20, 10_000_000)]
    public async Task Timeouts_OfATenant_CountForTheServiceOnlyIfTheyArePlausible(
        bool isTenant, bool wasHeld, int waitedMs, int counted)
    {
        await StartAsync();
        if (wasHeld)
        {
            var grant = (await _service.AcquireAsync("a/1", Some.LockRequest(1))).Grant!;
            await _service.ReleaseAsync(grant.Key, grant.LeaseId);
            _clock.Advance(60);
        }

        await ReportAsync(
            isTenant ? _keys.TenantA : _keys.Locker, "a/1", $$"""{"waitedMs":{{waitedMs}},"timeouts":10000000}""");

        Assert.Equal(new(counted, 0, 0, 0), (await _service.OverviewAsync()).Failures);
        Assert.Equal(10_000_000, Assert.Single(await ReadAsync(_keys.Reader)).Timeouts);
    }

    [Theory]
    [InlineData(true, 1, 20, 20)]
    [InlineData(true, 1, 100_000, 1024)]
    [InlineData(true, 3, 1000, 1024)]
    [InlineData(false, 1, 100_000, 100_000)]
    public async Task Backlogs_OfATenant_CountForTheServiceAtMostAsAFullQueue(
        bool isTenant, int clients, int count, int counted)
    {
        await StartAsync();
        await _service.AcquireAsync("a/1", Some.LockRequest(1));

        await ReportAllAsync(count);

        Assert.Equal(counted, (await _service.OverviewAsync()).Waiting);
        using var own = await Keys.SendAsync(_server, _keys.TenantA, "GET", "/v1/locks/a%2F1");
        Assert.Contains($"\"waiterCount\":{clients * count},", await own.Content.ReadAsStringAsync());
        await ReportAllAsync(1);
        Assert.Equal(clients, (await _service.OverviewAsync()).Waiting);

        async Task ReportAllAsync(int callers)
        {
            for (var id = 1; id <= clients; id++)
            {
                var backlog = $$"""{"clientId":{{id}},"process":"p","count":{{callers}}}""";
                await ReportAsync(
                    isTenant ? _keys.TenantA : _keys.Locker, "a/1", $$"""{"waitedMs":0,"backlog":{{backlog}}}""");
            }
        }
    }

    [Theory]
    [InlineData("tenants/42")]
    [InlineData("tenants/421/orders/1")]
    [InlineData("Tenants/42/orders/1")]
    [InlineData("tenants/*/orders/*")]
    [InlineData("x/tenants/42/orders/1")]
    public async Task Report_ForANearMissOfThePrefix_IsForbidden(string key)
    {
        var tenant = KeyFor("tenants/42/");
        await StartAsync();

        using var response = await PostAsync(tenant, key, OneSecond);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Empty(await ReadAsync(_keys.Reader));
    }

    [Theory]
    [InlineData("key", "tenants/42/eu/7/jobs/*", 1)]
    [InlineData("family", "tenants/42/eu/*/jobs/*", 0)]
    [InlineData("all", "tenants/42/*", 0)]
    public async Task Report_OfATenant_StaysUnderItsPrefix(string scope, string family, int seenBelow)
    {
        var (tenant, other, below) = (KeyFor("tenants/42/"), KeyFor("tenants/421/"), KeyFor("tenants/42/eu/7/"));
        await StartAsync();

        await ReportAsync(tenant, "tenants/42/eu/7/jobs/1", $$"""{"waitedMs":1000,"scope":"{{scope}}"}""");

        var own = Assert.Single(await ReadAsync(tenant));
        Assert.Equal((family, 1), (own.Name, own.TimeWaited.TotalSeconds));
        Assert.Empty(await ReadAsync(other));
        Assert.Equal(seenBelow, (await ReadAsync(below)).Count);
        Assert.StartsWith("tenants/", Assert.Single(await ReadAsync(_keys.Reader)).Name, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Report_UnderAPrefixWithoutRoomForAPattern_IsCountedForItsKey()
    {
        var key = "long/" + new string('x', LockKey.MaxLength - 5);
        var tenant = KeyFor(key);
        await StartAsync();

        await ReportAsync(tenant, key, """{"waitedMs":1000,"scope":"all"}""");

        Assert.Equal("long/*", Assert.Single(await ReadAsync(_keys.Reader)).Name);
    }

    [Theory]
    [InlineData("family", "tenants/*/orders/*")]
    [InlineData("all", "")]
    public async Task Report_OfTheKeysOfSeveralTenants_IsShownToNone(string scope, string family)
    {
        var tenant = KeyFor("tenants/42/");
        await StartAsync();

        await ReportAsync(_keys.Locker, "tenants/42/orders/1", $$"""{"waitedMs":1000,"scope":"{{scope}}"}""");

        Assert.Equal(family, Assert.Single(await ReadAsync(_keys.Reader)).Name);
        Assert.Empty(await ReadAsync(tenant));
    }

    [Theory]
    [InlineData("family")]
    [InlineData("all")]
    public async Task Report_OfAnApiKeyForSeveralTenants_IsShownToNone(string scope)
    {
        var tenant = KeyFor("tenants/42/");
        var both = _keys.Add(
            new ApiKeyEntry { Name = "both", Role = ApiRole.Lock, Prefixes = ["tenants/42/", "tenants/43/"] });
        await StartAsync();

        await ReportAsync(both, "tenants/42/orders/1", $$"""{"waitedMs":1000,"scope":"{{scope}}"}""");

        Assert.Equal(1, Assert.Single(await ReadAsync(_keys.Reader)).TimeWaited.TotalSeconds);
        Assert.Empty(await ReadAsync(tenant));
    }

    [Theory]
    [InlineData("""{"waitedMs":10000000000}""")]
    [InlineData("""{"waitedMs":5000000000,"holders":[{"name":"a","waitCausedMs":10000000000}]}""")]
    [InlineData("""{"waitedMs":0,"unanswered":115,"failedWaits":[{"waitMs":86400000,"count":115}]}""")]
    [InlineData("""{"waitedMs":0,"backlog":{"clientId":1,"process":"a","count":0,"waitedForOthersMs":9999999999}}""")]
    public async Task Reports_ThatWouldOverflowTheSums_AreRefusedForTheirApiKey(string most)
    {
        await StartAsync();
        for (var i = 0; i < 6; i++)
        {
            await ReportAsync(_keys.Locker, "a/1", most);
        }

        using var refused = await PostAsync(_keys.Locker, "a/1", most);

        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        await ReportAsync(_keys.TenantA, "a/1", most);
        _clock.Advance(100);
        await ReportAsync(_keys.Locker, "a/1", most);
    }

    [Fact]
    public async Task Totals_ThatComeWithABacklog_CountAgainstTheSameBudget()
    {
        const string Backlog = "\"backlog\":{\"clientId\":1,\"process\":\"a\",\"count\":1}";
        await StartAsync();
        for (var i = 0; i < 6; i++)
        {
            await ReportAsync(_keys.Locker, "a/1", """{"waitedMs":10000000000}""");
        }

        using var refused = await PostAsync(_keys.Locker, "a/1", $$"""{"waitedMs":10000000000,{{Backlog}}}""");

        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        await ReportAsync(_keys.Locker, "a/1", $$"""{"waitedMs":0,{{Backlog}}}""");
    }

    private static string Many(string item, int count) => $"[{string.Join(',', Enumerable.Repeat(item, count))}]";

    private string KeyFor(string prefix) =>
        _keys.Add(new ApiKeyEntry { Name = $"tenant {_keys.Entries.Count}", Role = ApiRole.Lock, Prefixes = [prefix] });

    private async Task StartAsync() => _server = await RunningServer.StartAsync(
        _service, services: all => all.AddSingleton<TimeProvider>(_clock), settings: _keys.Settings);

    private Task<HttpResponseMessage> PostAsync(string apiKey, string key, string body) =>
        Keys.SendAsync(_server, apiKey, "POST", $"/v1/locks/{Uri.EscapeDataString(key)}/waits", body);

    private async Task ReportAsync(string apiKey, string key, string body)
    {
        using var response = await PostAsync(apiKey, key, body);
        Assert.Equal("""{"status":"noted"}""", await response.Content.ReadAsStringAsync());
    }

    private async Task<IReadOnlyList<FamilyContention>> ReadAsync(string apiKey)
    {
        using var response = await Keys.SendAsync(_server, apiKey, "GET", "/v1/contention");
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync(MonitorJson.Default.LockContention))!.Families;
    }
}
