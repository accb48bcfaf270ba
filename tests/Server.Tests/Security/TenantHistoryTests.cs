using System.Net.Http.Json;
using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests.Security;

/// <summary>The contention history for API keys whose prefixes lie within a variable of their key families.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class TenantHistoryTests : IAsyncLifetime
{
    private readonly SimClock _clock = new();
    private readonly Keys _keys = new();
    private RunningServer _server = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(61)]
    [InlineData(600)]
    public async Task Tenant_WithANumber_SeesItsOwnHistoryAndNoNearMiss(int minutesLater)
    {
        var tenant = KeyFor("tenants/42/");
        KeyFor("tenants/421/");
        await StartAsync();
        await UseAsync("tenants/42/orders/1", "tenants/42/orders/2", "tenants/42/7/pay");
        await UseAsync("Tenants/42/orders/1", "tenants/421/orders/1", "tenants/4/orders/1", "tenants/42");
        await PassAsync(minutesLater);

        var own = await ReadAsync(tenant);

        Assert.Equal("tenants/42/orders/* 2, tenants/42/*/pay 1", GrantsOf(own));
        Assert.All(
            own.SelectMany(static family => family.Incidents),
            static each => Assert.StartsWith("tenants/42/", each.Key, StringComparison.Ordinal));
        Assert.Equal("tenants/42/orders/* 2", GrantsOf(await ReadAsync(tenant, "tenants/42/ord")));
        Assert.Empty(await ReadAsync(tenant, "tenants/421/"));
        Assert.Equal(
            "tenants/*/orders/* 4, tenants/* 1, tenants/*/pay 1", GrantsOf(await ReadAsync(_keys.Reader, "tenants/")));
    }

    [Theory]
    [InlineData("tenants/NAME/", 1)]
    [InlineData("tenants/NAME/", 90)]
    [InlineData("NAME:", 90)]
    public async Task Tenants_WithNames_EachKeepTheirHistory(string shape, int minutesLater)
    {
        var prefixes = Names(40).Select(name => shape.Replace("NAME", name, StringComparison.Ordinal)).ToList();
        var tenants = prefixes.ConvertAll(prefix => KeyFor(prefix));
        await StartAsync();
        await UseAsync([.. prefixes.Select(static prefix => $"{prefix}orders/7")]);
        await PassAsync(minutesLater);

        foreach (var (prefix, tenant) in prefixes.Zip(tenants))
        {
            Assert.Equal($"{prefix}orders/* 1", GrantsOf(await ReadAsync(tenant)));
        }

        Assert.Contains(
            $"{shape.Replace("NAME", "*", StringComparison.Ordinal)}orders/* 40",
            GrantsOf(await ReadAsync(_keys.Reader)),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tenants_WithMoreFamiliesThanFit_KeepTheirTotals()
    {
        var prefixes = Enumerable.Range(0, 40).Select(static number => $"tenants/{number}/").ToList();
        var tenants = prefixes.ConvertAll(prefix => KeyFor(prefix));
        await StartAsync();
        foreach (var kind in Names(30))
        {
            await UseAsync([.. prefixes.Select(prefix => $"{prefix}{kind}/7")], seconds: 0);
        }

        await PassAsync(90);

        foreach (var tenant in tenants)
        {
            Assert.Equal(30, (await ReadAsync(tenant)).Sum(static family => family.Grants));
        }

        var families = await ReadAsync(_keys.Reader, "tenants/");
        Assert.Equal(Enumerable.Repeat(40L, 30), families.Select(static family => family.Grants));
    }

    [Fact]
    public async Task Prefixes_ThatAreNested_CountEachGrantOnce()
    {
        var (all, part) = (KeyFor("t/1/", "t/1/eu/2/"), KeyFor("t/1/eu/2/"));
        await StartAsync();
        await UseAsync("t/1/eu/2/jobs/7", "t/1/eu/3/jobs/7", "t/1/us/7");

        Assert.Equal(3, (await ReadAsync(all)).Sum(static family => family.Grants));
        Assert.Equal("t/1/eu/2/jobs/* 1", GrantsOf(await ReadAsync(part)));
    }

    [Fact]
    public async Task Tenant_DuringAnIncident_SeesOnlyItsOwn()
    {
        var tenant = KeyFor("tenants/42/");
        await StartAsync();
        foreach (var key in (string[])["tenants/42/orders/1", "tenants/43/orders/1"])
        {
            await _server.Service.AcquireAsync(key, Some.LockRequest(1));
            await _server.Service.AcquireAsync(key, Some.LockRequest(2, wait: 20, hold: 0));
        }

        _clock.Advance(0.5);

        var incident = Assert.Single(Assert.Single(await ReadAsync(tenant)).Incidents);
        Assert.Equal(("tenants/42/orders/1", true), (incident.Key, incident.IsOngoing));
    }

    private static IEnumerable<string> Names(int count) =>
        Enumerable.Range(0, count).Select(static at => $"n{(char)('a' + (at / 20))}{(char)('a' + (at % 20))}");

    private static string GrantsOf(IEnumerable<FamilyContention> families) =>
        string.Join(", ", families.Select(static family => $"{family.Name} {family.Grants}"));

    private string KeyFor(params string[] prefixes) =>
        _keys.Add(new ApiKeyEntry { Name = $"tenant {_keys.Entries.Count}", Prefixes = [.. prefixes] });

    private async Task StartAsync() => _server = await RunningServer.StartAsync(
        new LocalLockService(time: _clock),
        services: all => all.AddSingleton<TimeProvider>(_clock),
        settings: _keys.Settings);

    private Task UseAsync(params string[] keys) => UseAsync(keys, seconds: 2);

    /// <summary>Holds locks together. A hold of two seconds is an incident.</summary>
    private async Task UseAsync(string[] keys, int seconds)
    {
        var replies = await Task.WhenAll(keys.Select(key =>
            _server.Service.AcquireAsync(key, Some.LockRequest(1) with { Id = RequestId.New() }).AsTask()));
        _clock.Advance(seconds);
        foreach (var grant in replies.Select(static reply => reply.Grant!))
        {
            await _server.Service.ReleaseAsync(grant.Key, grant.LeaseId);
        }
    }

    /// <summary>An interval is closed by the first event after it.</summary>
    private async Task PassAsync(int minutes)
    {
        _clock.Advance(minutes * 60);
        await UseAsync("unrelated");
    }

    private async Task<IReadOnlyList<FamilyContention>> ReadAsync(string key, string prefix = "")
    {
        using var response = await Keys.SendAsync(
            _server, key, "GET", $"/v1/contention?from=2026-01-01T00:00Z&prefix={prefix}");
        response.EnsureSuccessStatusCode();
        return (await response.Content.ReadFromJsonAsync(MonitorJson.Default.LockContention))!.Families;
    }
}
