using System.Net;
using System.Net.Http.Json;
using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests;

/// <summary><c>GET /v1/contention</c>.</summary>
public sealed class ContentionApiTests
{
    private readonly SimClock _clock = new();
    private readonly Keys _keys = new();

    [Theory]
    [InlineData("", "stock/* 2, orders/* 60")]
    [InlineData("prefix=ord", "orders/* 60")]
    [InlineData("from=2026-01-01T00:06Z&to=2026-01-01T02:08:00+02:00", "orders/* 20")]
    public async Task Report_HasTheChosenPeriodAndKeys(string query, string grants)
    {
        await using var server = await StartAsync();
        await ShopIncidents.RunAsync(server.Service, _clock);

        Assert.Equal(grants, GrantsOf(await ReadAsync(server, _keys.Reader, query)));
    }

    [Fact]
    public async Task Query_ThatIsInvalid_NamesItsField()
    {
        await using var server = await StartAsync();
        string[] queries =
        [
            "from=3", "to=noon", "to=0001-01-01T00:00Z", "from=9999-12-31T23:59Z", "since=1h", "prefix=a&prefix=b",
            "from=2025-12-31T23:00Z&to=2025-12-31T22:00Z", $"prefix={new string('k', 513)}",
        ];
        foreach (var query in queries)
        {
            using var response = await Keys.SendAsync(server, _keys.Reader, "GET", $"/v1/contention?{query}");
            var problem = await response.Content.ReadFromJsonAsync(WireJson.Default.WireProblem);

            Assert.Equal((HttpStatusCode.BadRequest, query.Split('=')[0]), (response.StatusCode, problem!.Field));
        }
    }

    [Theory]
    [InlineData("", "b/* 1, b/x/* 1, c/* 1")]
    [InlineData("b", "b/* 1, b/x/* 1")]
    [InlineData("b/x/", "b/x/* 1")]
    [InlineData("a/", "")]
    public async Task Report_ForAKeyWithPrefixes_HasOnlyItsLocksAndNoSilo(string prefix, string grants)
    {
        await using var server = await StartAsync();
        foreach (var key in new[] { "a/1", "b/1", "b/x/1", "bb/1", "c/1" })
        {
            var reply = await server.Service.AcquireAsync(key, Some.LockRequest(1) with { CallerSilo = "silo-1" });
            _clock.Advance(2);
            await server.Service.ReleaseAsync(key, reply.Grant!.LeaseId);
        }

        var report = await ReadAsync(server, _keys.TenantBAndC, $"prefix={prefix}");

        Assert.Equal(grants, GrantsOf(report));
        Assert.All(report.Families, static family => Assert.Null(Assert.Single(family.Incidents).HolderSilo));
        Assert.Equal("silo-1", (await ReadAsync(server, _keys.Reader, "")).Families[0].Incidents[0].HolderSilo);
    }

    [Fact]
    public async Task Monitor_WrittenForAnEarlierRelease_IsAnsweredWithNotFound()
    {
        await using var server = await RunningServer.StartAsync(services: static all => all.AddSingleton<ILockMonitor>(
            static provider => new EarlierMonitor((ILockMonitor)provider.GetRequiredService<ILockService>())));

        using var response = await server.SendAsync(HttpMethod.Get, "/v1/contention");

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Contains("lock monitor", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private static string GrantsOf(LockContention report) =>
        string.Join(", ", report.Families.Select(static family => $"{family.Name} {family.Grants}"));

    private static async Task<LockContention> ReadAsync(RunningServer server, string key, string query)
    {
        using var response = await Keys.SendAsync(server, key, "GET", $"/v1/contention?{query}");
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync(MonitorJson.Default.LockContention))!;
    }

    private Task<RunningServer> StartAsync() => RunningServer.StartAsync(
        new LocalLockService(time: _clock),
        services: all => all.AddSingleton<TimeProvider>(_clock),
        settings: _keys.Settings);

    private sealed class EarlierMonitor(ILockMonitor inner) : ILockMonitor
    {
        public ValueTask<LockOverview> OverviewAsync(CancellationToken cancellationToken) =>
            inner.OverviewAsync(cancellationToken);

        public ValueTask<LockCluster> ClusterAsync(CancellationToken cancellationToken) =>
            inner.ClusterAsync(cancellationToken);

        public ValueTask<LockActivity> ActivityAsync(LockKey key, CancellationToken cancellationToken) =>
            inner.ActivityAsync(key, cancellationToken);

        public IAsyncEnumerable<LockEventBatch> EventsAsync(
            LockEventPosition? after, CancellationToken cancellationToken) =>
            inner.EventsAsync(after, cancellationToken);
    }
}
