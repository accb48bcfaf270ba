using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Redis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace LockActors.Client.Tests;

/// <summary>What an application writes in its <c>appsettings.json</c> (docs/develop/CLIENT.md).</summary>
public sealed class ConfigurationTests
{
    [Fact]
    public void LockClientOptions_AreBound_ByTheNameOfTheClient()
    {
        var services = new ServiceCollection();
        services.Configure<LockClientOptions>("reports", Section(
            ("Holder", "reports@eu"),
            ("CleanupTimeout", "00:00:03"),
            ("MaxLocalHandoffs", "0"),
            ("Acquire:Ttl", "00:00:10"),
            ("Acquire:MaxHold", "01:00:00"),
            ("Acquire:LossPolicy", "Continue")));
        services.AddLockClient("reports").UseLocal();

        var options = Get<LockClientOptions>(services, "reports");

        Assert.Equal("reports@eu", options.Holder);
        Assert.Equal((TimeSpan.FromSeconds(3), 0), (options.CleanupTimeout, options.MaxLocalHandoffs));
        Assert.Equal(TimeSpan.FromSeconds(10), options.Acquire.Ttl);
        Assert.Equal(TimeSpan.FromSeconds(30), options.Acquire.Wait);
        Assert.Equal(
            (TimeSpan.FromHours(1), LossPolicy.Continue), (options.Acquire.MaxHold, options.Acquire.LossPolicy));
        Assert.NotEqual("reports@eu", Get<LockClientOptions>(services, "").Holder);
    }

    [Fact]
    public void HttpLockOptions_AreBound_AndChangedByTheCode()
    {
        var services = new ServiceCollection();
        services.Configure<HttpLockOptions>(Section(("HoldFor", "00:00:15"), ("ApiKey", "secret")));
        services.AddLockClient().UseHttp("http://127.0.0.1:1", static options => options.AssumeHttp2 = true);

        var options = Get<HttpLockOptions>(services, "");

        Assert.Equal((TimeSpan.FromSeconds(15), "secret"), (options.HoldFor, options.ApiKey));
        Assert.True(options.AssumeHttp2);
    }

    [Fact]
    public void AcquireOptions_EachFromSettings_AreAsInCode()
    {
        var time = TimeSpan.FromSeconds(7);
        (string Name, string Value, AcquireOptions InCode)[] all =
        [
            ("Wait", "00:00:07", new() { Wait = time }),
            ("Ttl", "00:00:07", new() { Ttl = time }),
            ("Mode", "Exclusive", new() { Mode = LockMode.Exclusive }),
            ("Limit", "5", new() { Limit = 5 }),
            ("AllowMixedLimits", "true", new() { AllowMixedLimits = true }),
            ("Permits", "1", new() { Permits = 1 }),
            ("Holder", "ann", new() { Holder = "ann" }),
            ("Renewal", "Manual", new() { Renewal = Renewal.Manual }),
            ("MaxHold", "00:00:07", new() { MaxHold = time }),
            ("MinHold", "00:00:07", new() { MinHold = time }),
            ("KeepIdle", "00:00:07", new() { KeepIdle = time }),
            ("DetectDeadlocks", "true", new() { DetectDeadlocks = true }),
            ("LossPolicy", "Continue", new() { LossPolicy = LossPolicy.Continue }),
            ("OutlivesActivation", "true", new() { OutlivesActivation = true }),
        ];

        Assert.All(all, static one => Assert.Equal(
            one.InCode, Section(($"Acquire:{one.Name}", one.Value)).Get<LockClientOptions>()!.Acquire));
        Assert.Equal(
            [nameof(AcquireOptions.ReentrancyScope)],
            typeof(AcquireOptions).GetProperties().Where(static one => !one.IsDefined(typeof(ObsoleteAttribute), false))
                .Select(static one => one.Name).Except(all.Select(static one => one.Name)));
    }

    [Theory]
    [InlineData(-1, 1, "Limit is -1; it must be 1 to 10000.")]
    [InlineData(0, 2, "Permits is for a semaphore; set Limit too.")]
    [InlineData(null, 2, "Permits is for a semaphore; set Limit too.")]
    [InlineData(3, 4, "Permits is 4; it must be 1 to 3.")]
    [InlineData(4, 1, "Limit is rejected for 'exports': limit is 3 here; 4 was asked for.")]
    public async Task Semaphore_ThatIsRefused_IsExplainedByItsOptions(int? limit, int permits, string expected)
    {
        using var service = new LocalLockService();
        using var client = new LockClient(service);
        await using var held = await client.AcquireAsync("exports", new() { Limit = 3 });
        var options = limit is null ? new() : new AcquireOptions { Limit = limit.Value };

        var error = await Assert.ThrowsAsync<LockRejectedException>(
            async () => await client.TryAcquireAsync("exports", options with { Permits = permits }));

        Assert.StartsWith(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AllowMixedLimits_OfTheClient_AppliesUnlessTheCallTurnsItOff()
    {
        using var service = new LocalLockService();
        using var client = new LockClient(service, new() { Acquire = new() { AllowMixedLimits = true } });
        await using var held = await client.AcquireAsync("exports", new() { Limit = 1, AllowMixedLimits = false });

        await using var raised = await client.TryAcquireAsync("exports", new() { Limit = 2 });

        Assert.NotNull(raised);
        await Assert.ThrowsAsync<LockRejectedException>(
            async () => await client.TryAcquireAsync("exports", new() { Limit = 3, AllowMixedLimits = false }));
    }

    [Fact]
    public void RedisLeaseOptions_AreBound()
    {
        var services = new ServiceCollection();
        services.Configure<RedisLeaseOptions>(Section(
            ("Masters:0", "redis-1:6379"),
            ("Masters:1", "redis-2:6379"),
            ("Masters:2", "redis-3:6379"),
            ("KeyPrefix", ""),
            ("YoungMasters", "Allow")));
        services.AddLockClient().UseRedis();

        var options = Get<RedisLeaseOptions>(services, "");

        Assert.Equal(["redis-1:6379", "redis-2:6379", "redis-3:6379"], options.Masters);
        Assert.Equal(("", YoungMasters.Allow), (options.KeyPrefix, options.YoungMasters));
        Assert.Empty(options.Connections);
    }

    [Theory]
    [InlineData("MaxLocalHandoffs", "64", "LockClientOptions: MaxLocalHandoffs is 64; it must be 0 to 63.")]
    [InlineData("Acquire:Ttl", "30", "LockClientOptions: Acquire.Ttl is 30d; it must be 10ms to 1d.")]
    [InlineData("Acquire:Limit", "-1", "LockClientOptions: Acquire.Limit is -1; it must be 1 to 10000.")]
    [InlineData("Acquire:Wait", "-1", "LockClientOptions: Acquire.Wait is -1d; it must be 0 or more")]
    [InlineData("Acquire:MaxHold", "00:00", "LockClientOptions: Acquire.MaxHold is 0s; it must be more than zero")]
    [InlineData("HoldFor", "01:00:00", "HttpLockOptions: HoldFor is 1h; it must be 100ms to 1m.")]
    [InlineData("CommandTimeout", "00:01:00", "RedisLeaseOptions: CommandTimeout is 1m; it must be 10ms to 30s.")]
    [InlineData("Masters:1", "", "RedisLeaseOptions: Masters must begin with HOST:PORT")]
    [InlineData("Holder", "a\nb", "Holder")]
    public void AWrongValue_EndsTheStart_AndIsNamed(string field, string value, string expected)
    {
        var section = Section(("Masters:0", "redis"), (field, value));
        var services = new ServiceCollection();
        services.Configure<LockClientOptions>(section);
        services.Configure<HttpLockOptions>("far", section);
        services.Configure<RedisLeaseOptions>(section);
        services.AddLockClient().UseRedis();
        services.AddLockClient("far").UseHttp("http://127.0.0.1:1");
        using var provider = services.BuildServiceProvider();

        // What a host does when it starts.
        var error = Assert.ThrowsAny<Exception>(provider.GetRequiredService<IStartupValidator>().Validate);

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("locks")]
    [InlineData("127.0.0.1:8080")]
    public void UseHttp_WithoutAnAddress_ShowsOne(string? server)
    {
        var error = Assert.ThrowsAny<ArgumentException>(
            () => new ServiceCollection().AddLockClient().UseHttp(server!));

        Assert.Contains(
            $"The server '{server}' must be an address such as http://127.0.0.1:8080", error.Message,
            StringComparison.Ordinal);
    }

    private static T Get<T>(IServiceCollection services, string name)
        where T : class
    {
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptionsMonitor<T>>().Get(name);
    }

    private static IConfiguration Section(params (string Name, string Value)[] values) => new ConfigurationBuilder()
        .AddInMemoryCollection(values.ToDictionary(
            static pair => $"Locks:{pair.Name}", static pair => (string?)pair.Value))
        .Build().GetSection("Locks");
}
