using LockActors.Grains;
using LockActors.Redis;
using LockActors.Server;
using LockActors.Silo.Cluster;
using LockActors.Silo.Hosting;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Silo.Tests.Settings;

/// <summary>Each setting gets from the command line to the options of the component that it configures.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class AppliedSettingsTests
{
    [Fact]
    public async Task Settings_OfTheHttpServer_ReachItsOptions()
    {
        await using var app = Build(
            "--Http:MaxHold 17s --Http:ReadyTimeout 7s --Http:LoginsPerMinute 3 --Http:AllowedOrigins https://a.test "
            + "--Auth:Open true --Auth:SessionTime 2h --Drain:Timeout 41s");

        var server = OptionsOf<LockServerOptions>(app);
        Assert.Equal((17, 7), (server.MaxHold.TotalSeconds, server.ReadyTimeout.TotalSeconds));
        Assert.Equal((3, true, 2), (server.LoginsPerMinute, server.Open, server.SessionTime.TotalHours));
        Assert.Equal(["https://a.test"], server.AllowedOrigins);
        Assert.Equal(41, OptionsOf<HostOptions>(app).ShutdownTimeout.TotalSeconds);
    }

    [Fact]
    public async Task Timeouts_OfSessionsAndSlowClients_ReachAspNetCore()
    {
        await using var app = Build("--Auth:SessionTime 2h --Http:SlowClientTimeout 7s");

        var cookies = app.Services.GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>();
        var schemes = OptionsOf<AuthenticationOptions>(app).Schemes;
        var session = schemes.Single(static scheme => scheme.HandlerType == typeof(CookieAuthenticationHandler));
        Assert.Equal(2, cookies.Get(session.Name).ExpireTimeSpan.TotalHours);
        var limits = OptionsOf<KestrelServerOptions>(app).Limits;
        Assert.Equal(7, limits.RequestHeadersTimeout.TotalSeconds);
        Assert.Equal(7, limits.MinRequestBodyDataRate?.GracePeriod.TotalSeconds);
    }

    [Fact]
    public async Task Ports_OfTheSiloAndItsGateway_ReachOrleans()
    {
        var ports = FreePorts.Find(2);
        var settings = Read($"--silo-port {ports[0]} --gateway-port {ports[1]}");
        await using var app = ServerHost.Build(settings, builder => SiloComposition.Compose(builder, settings));

        var endpoints = OptionsOf<EndpointOptions>(app);

        Assert.Equal((ports[0], ports[1]), (endpoints.SiloPort, endpoints.GatewayPort));
    }

    [Fact]
    public async Task Settings_OfLocks_ReachTheGrainsAndTheHttpServer()
    {
        await using var app = Build(
            "--Limits:MinTtl 1s --Limits:MaxTtl 2m --Limits:MaxWaiters 3 --Limits:MaxHolds 4 --Limits:MaxTokenBlock 5 "
            + "--Limits:ConfirmWindow 6s --Limits:LivenessWindow 17s --Limits:LockDelay 8s --Metrics:LongHeld leader/ "
            + "--Silo:MaxRecurringKeys 9 --Log:LongWaitThreshold 11s --Metrics:TagWithKeyFamily true "
            + "--Metrics:KeyFamilies shop7/*,*/lock");
        var limits = new LockLimits
        {
            MinTtl = TimeSpan.FromSeconds(1),
            MaxTtl = TimeSpan.FromMinutes(2),
            MaxWaiters = 3,
            MaxHolds = 4,
            MaxTokenBlock = 5,
            ConfirmWindow = TimeSpan.FromSeconds(6),
            LivenessWindow = TimeSpan.FromSeconds(17),
            LockDelay = TimeSpan.FromSeconds(8),
        };

        var grains = OptionsOf<LockGrainOptions>(app);
        Assert.Equal((limits, limits), (grains.Limits, OptionsOf<LockServerOptions>(app).Limits));
        Assert.Equal(("leader/", 9), (Assert.Single(grains.LongHeld), grains.MaxRecurringKeys));
        Assert.Equal((11, true), (grains.LongWaitThreshold.TotalSeconds, grains.TagMetricsWithKeyFamily));
        Assert.Equal(["shop7/*", "*/lock"], grains.KeyFamilies);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Standby_DecidesWhetherTheSiloHasStandbyGrains(bool isOn)
    {
        await using var app = Build($"--Silo:Standby {isOn}");

        // The service of the silo also relays calls, so it stays.
        var classes = OptionsOf<GrainTypeOptions>(app).Classes
            .Where(static type => type.DeclaringType?.Name == "StandbyGrainClasses").Select(static type => type.Name);
        Assert.Equal(isOn ? ["OfLock", "OfSilo"] : ["OfSilo"], classes.Order());
    }

    [Fact]
    public async Task Settings_OfTheCluster_ReachOrleans()
    {
        await using var app = Build(
            "--Silo:ClusterId c --Silo:ServiceId s --Silo:ProbeTimeout 7s --Silo:MissedProbes 8 "
            + "--Silo:TableRefresh 9s");

        var (cluster, membership) = (OptionsOf<ClusterOptions>(app), OptionsOf<ClusterMembershipOptions>(app));
        Assert.Equal(("c", "s"), (cluster.ClusterId, cluster.ServiceId));
        Assert.Equal((7, 7), (membership.ProbeTimeout.TotalSeconds, membership.MaxProbeTimeout.TotalSeconds));
        Assert.Equal((8, 9), (membership.NumMissedProbesLimit, membership.TableRefreshTimeout.TotalSeconds));
    }

    [Theory]
    [InlineData("local", typeof(PreferLocalPlacement))]
    [InlineData("resources", typeof(ResourceOptimizedPlacement))]
    [InlineData("random", typeof(RandomPlacement))]
    [InlineData("hash", typeof(HashBasedPlacement))]
    public async Task Placement_OfEachKind_ReachesOrleans(string kind, Type strategy)
    {
        await using var app = Build($"--Silo:Placement {kind}");

        Assert.IsType(strategy, app.Services.GetRequiredService<PlacementStrategy>());
    }

    [Fact]
    public void Settings_OfRedis_ReachItsOptions()
    {
        var settings = Read(
            "--Store:Masters 127.0.0.1:1 --Store:YoungMasters allow --Store:KeyPrefix p: --Store:CommandTimeout 3s "
            + "--Store:NodeTimeout 2s --Store:FenceRetention 5h --Store:ShortFences true --Store:Replicas 2 "
            + "--Store:RequireNoEviction true --Store:GracePeriod 7s --Limits:MaxTtl 2m");

        var redis = settings.Store.ToRedisOptions(settings.Limits);

        Assert.Equal((YoungMasters.Allow, "p:", 2), (redis.YoungMasters, redis.KeyPrefix, redis.Replicas));
        Assert.Equal((3, 2), (redis.CommandTimeout.TotalSeconds, redis.NodeTimeout.TotalSeconds));
        Assert.Equal((5, true, true), (redis.FenceRetention.TotalHours, redis.ShortFences, redis.RequireNoEviction));
        Assert.Equal((TimeSpan.FromSeconds(7), TimeSpan.FromMinutes(2)), (redis.GracePeriod, redis.MaxTtl));
    }

    [Theory]
    [InlineData("--redis-young catch-up", YoungMasters.CatchUp)]
    [InlineData("--redis-young catchup", YoungMasters.CatchUp)]
    [InlineData("--Store:YoungMasters CatchUp", YoungMasters.CatchUp)]
    [InlineData("--Store:YoungMasters Catch-Up", YoungMasters.CatchUp)]
    [InlineData("--redis-young exclude", YoungMasters.Exclude)]
    public void YoungMasters_InEachSpelling_ReachesTheOptions(string flag, YoungMasters expected)
    {
        var settings = Read($"--Store:Masters 127.0.0.1:1 {flag}");

        Assert.Equal(expected, settings.Store.ToRedisOptions(settings.Limits).YoungMasters);
    }

    [Fact]
    public void FenceRetention_ByDefault_OutlastsTheLongestLease()
    {
        var settings = Read("--Store:Masters 127.0.0.1:1 --Limits:MaxTtl 5h");

        Assert.Equal(5, settings.Store.ToRedisOptions(settings.Limits).FenceRetention.TotalHours);
    }

    private static T OptionsOf<T>(WebApplication app)
        where T : class => app.Services.GetRequiredService<IOptions<T>>().Value;

    private static WebApplication Build(string line)
    {
        var settings = Read($"{line} --silo-port {FreePorts.Find(1)[0]} --gateway-port 0");
        return ServerHost.Build(settings, builder => SiloComposition.Compose(builder, settings));
    }

    private static ServerSettings Read(string line)
    {
        Assert.Empty(SettingsBinder.Bind(new SettingsSources(CommandLine.Read(line.Split(' '))!), out var settings));
        return settings;
    }
}
