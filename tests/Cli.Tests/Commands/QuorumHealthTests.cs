using System.Net;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Cli.Tests;

/// <summary>What the health checks and <c>lockctl status --strict</c> say of a quorum that cannot grant.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class QuorumHealthTests
{
    private const string CannotGrant = "masters can vote, and 2 must";

    [RedisFact]
    public async Task ApplicationSilo_OnNewMasters_IsDegraded_AndFailsStrict()
    {
        await using var quorum = await Quorum.StartAsync();
        await using var app = await StartSiloAsync(quorum);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        await UntilAsync(app.Services, HealthStatus.Degraded, $"0 of 3 {CannotGrant}");
        await Poll.UntilAsync(
            async () => await http.GetStringAsync(new Uri($"{app.Urls.First()}/health/ready"))
                == """{"status":"ready","degraded":["quorum"]}""",
            "a degraded server",
            Started.Patience);
        var strict = await Called.LockCtlAsync(app.Urls.First(), "status", "--strict");

        Assert.Equal(ExitCodes.UnfitStore, strict.Code);
        Assert.Matches($"\nerror +quorum .*{quorum[2].EndPoint} started recently.*lockctl init", strict.Output);
        await app.StopAsync();
    }

    [RedisFact]
    public async Task Strict_OnNewMasters_ReportsAStoreThatIsNotReady()
    {
        await using var quorum = await Quorum.StartAsync();

        var strict = await quorum.LockCtlAsync("status", "--strict");

        Assert.Equal(ExitCodes.NoServer, strict.Code);
    }

    /// <summary>With release 0.7, a script that polled such a quorum passed from its second call on.</summary>
    [RedisFact]
    public async Task Strict_WithoutMaxTtl_AcceptsThatOfTheApplications()
    {
        await using var quorum = await Quorum.StartAsync();
        await quorum.InitAsync();
        await quorum.RecordMaxTtlAsync();

        var unset = await quorum.LockCtlAsync("status", "--strict");
        var different = await quorum.LockCtlAsync("status", "--strict", "--max-ttl", "10m");

        Assert.Equal((ExitCodes.Ok, ""), (unset.Code, unset.Error));
        Assert.Equal(ExitCodes.UnfitStore, different.Code);
    }

    [RedisFact]
    public async Task Status_WithoutMaxTtl_NamesThatOfTheApplications_WhileMastersSeemToHaveNoVote()
    {
        await using var quorum = await Quorum.StartAsync();
        await quorum.RecordMaxTtlAsync();

        var status = await quorum.LockCtlAsync("status");

        Assert.Contains("MaxTtl is 10m here", status.Output, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Client_OnNewMasters_IsDegradedUntilTheyVote()
    {
        await using var quorum = await Quorum.StartAsync();
        var clock = new SimClock();
        await using var client = Client(quorum.Addresses, static _ => { }, clock);
        await UntilAsync(client, HealthStatus.Degraded, $"0 of 3 {CannotGrant}");

        clock.Advance(LockLimits.Default.MaxTtl + TimeSpan.FromSeconds(2));

        await UntilAsync(client, HealthStatus.Healthy);
    }

    [RedisFact]
    public async Task Client_AfterInit_IsHealthyUntilOneMasterHasRestartedAndAnotherIsDown()
    {
        await using var quorum = await Quorum.StartAsync();
        await using var client = Client(quorum.Addresses, static _ => { });
        await UntilAsync(client, HealthStatus.Degraded, "lockctl init");
        await quorum.InitAsync();
        await UntilAsync(client, HealthStatus.Healthy);

        await quorum[0].RestartAsync(keepData: false);
        await quorum[1].KillAsync();

        await UntilAsync(client, HealthStatus.Degraded, $"1 of 3 {CannotGrant}: {quorum[0].EndPoint} started recently");
    }

    /// <summary>Two masters still answer reads, so only the count of votes shows the problem.</summary>
    [RedisTheory]
    [InlineData("REPLICAOF 127.0.0.1 PORT")]
    [InlineData("CONFIG SET maxmemory 1")]
    [InlineData("CONFIG SET maxmemory 1gb maxmemory-policy volatile-lru")]
    public async Task Client_WithOneMasterDown_IsDegradedOnceAnotherCannotVote(string fault)
    {
        await using var quorum = await Quorum.StartAsync();
        await using var client = Client(quorum.Addresses, static options =>
            (options.YoungMasters, options.RequireNoEviction) = (YoungMasters.Allow, true));
        await UntilAsync(client, HealthStatus.Healthy);
        await quorum[0].KillAsync();
        await UntilAsync(client, HealthStatus.Healthy);

        await quorum[1].AskAsync(fault.Replace("PORT", $"{quorum[0].Port}", StringComparison.Ordinal));

        await UntilAsync(
            client,
            HealthStatus.Degraded,
            $"1 of 3 {CannotGrant}: {quorum[0].EndPoint} does not answer; {quorum[1].EndPoint} refuses leases");
    }

    [RedisFact]
    public async Task Client_WithOneMasterUnderTwoNames_IsDegradedBeforeItsFirstLock()
    {
        await using var quorum = await Quorum.StartAsync();
        string[] masters = [quorum.Addresses[0], $"localhost:{quorum[0].Port}", quorum.Addresses[1]];

        await using var client = Client(masters, static options => options.YoungMasters = YoungMasters.Allow);

        await UntilAsync(client, HealthStatus.Degraded, "separate Redis");
    }

    private static ServiceProvider Client(
        string[] masters, Action<RedisLeaseOptions> configure, TimeProvider? time = null)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(time ?? TimeProvider.System);
        services.Configure<RedisLeaseOptions>(options => options.Masters = masters).Configure(configure);
        services.AddLockClient().UseRedis();
        services.AddHealthChecks().AddLockClientCheck(timeout: Started.Patience);
        return services.BuildServiceProvider();
    }

    private static async Task<WebApplication> StartSiloAsync(Quorum quorum)
    {
        var port = FreePorts.Find(1)[0];
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration["Leases:ProviderType"] = "Redlock";
        foreach (var (index, address) in quorum.Addresses.Index())
        {
            builder.Configuration[$"Leases:Masters:{index}"] = address;
        }

        builder.UseOrleans(silo => silo.ConfigureEndpoints(IPAddress.Loopback, port, gatewayPort: 0)
            .UseDevelopmentClustering(new IPEndPoint(IPAddress.Loopback, port))
            .AddLockGrains(builder.Configuration.GetSection("Leases")));
        builder.Services.AddLockClient().UseOrleans();
        builder.Services.AddLockServer();
        builder.Services.AddHealthChecks().AddLockClientCheck(timeout: Started.Patience);
        var app = builder.Build();
        app.UseAuthentication();
        app.UseAuthorization();
        app.MapLockServer();
        await app.StartAsync();
        return app;
    }

    private static Task UntilAsync(IServiceProvider application, HealthStatus status, string text = "")
    {
        var checks = application.GetRequiredService<HealthCheckService>();
        HealthReportEntry entry = default;
        return Poll.UntilAsync(
            async () =>
            {
                entry = (await checks.CheckHealthAsync()).Entries["lock-client"];
                return entry.Status == status && $"{entry.Description}".Contains(text, StringComparison.Ordinal);
            },
            () => $"{status} with '{text}', not {entry.Status} with '{entry.Description}'",
            Started.Patience);
    }
}
