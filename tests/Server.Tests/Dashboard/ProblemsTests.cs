using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Server.Tests.Dashboard;

/// <summary>The overview says in one banner what is wrong.</summary>
[Collection(PageCollection.Name)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ProblemsTests(Browser browser)
{
    /// <summary>How often the banner asks, in milliseconds.</summary>
    private const int Refresh = 5_000;

    private const string Cause = "1 of 3 masters may vote, and 2 must; redis-2:6379: no answer in 500ms";

    [ChromiumFact]
    public async Task Banner_SaysWhatIsWrong_InTheWordsOfTheReadiness()
    {
        using var local = new LocalLockService();
        await using var server = await StartAsync(local, new LockCluster
        {
            Members = [new() { Name = "silo-2", Address = "S10.0.0.2:11111:1", Status = "Dead" }],
        });
        await using var open = await OpenPage.OpenAsync(browser, server.Address);

        await open.Expect("#problems li").ToHaveTextAsync(
        [
            $"store {Cause}",
            "silo silo-2 (S10.0.0.2:11111:1) is dead. Other silos take over its locks. Start a silo in its place.",
        ]);
        foreach (var width in new[] { 1440, 390 })
        {
            await open.ResizeAsync(width);
            await open.Expect("#problems").ToBeInViewportAsync();
            await open.FitsAsync();
        }

        using var ready = await server.SendAsync(HttpMethod.Get, "/health/ready");
        Assert.Contains(Cause, await ready.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Banner_ThatWasHidden_StaysSoUntilSomethingElseIsWrong()
    {
        using var local = new LocalLockService();
        var cluster = new FixedCluster(local, new LockCluster { Members = [], Masters = [Young(95)] });
        var isBroken = false;
        var clock = new SimClock();
        await using var server = await RunningServer.StartAsync(local, services: services => services
            .AddSingleton<ILockMonitor>(cluster)
            .AddSingleton<TimeProvider>(clock)
            .AddHealthChecks().AddCheck(
                "late",
                () => Volatile.Read(ref isBroken) ? HealthCheckResult.Unhealthy("broke") : HealthCheckResult.Healthy(),
                [LockServerHealthChecks.Tag]));
        await using var open = await OpenPage.NewAsync(browser, server.Address, inOwnWindow: true);
        await open.Page.Clock.InstallAsync();
        await open.GoAsync("#/");
        await open.Expect("#problems li").ToContainTextAsync("votes in 1 min 35 s");

        await open.Find("#problems button").ClickAsync();
        await open.Expect("#problems").ToBeHiddenAsync();
        cluster.Cluster = cluster.Cluster with { Masters = [Young(42)] };
        await LookAgainAsync();
        await open.Expect("#problems li").ToContainTextAsync("votes in 0 min 42 s");
        await open.Expect("#problems").ToBeHiddenAsync();
        Volatile.Write(ref isBroken, true);
        await LookAgainAsync();

        await open.Expect("#problems").ToBeVisibleAsync();
        await open.Expect("#problems li").ToHaveCountAsync(2);
        await open.Expect("#problems h2").ToHaveTextAsync("2 problems");
        open.HasNoComplaints();

        // The server answers with what it saw last for a few seconds.
        Task LookAgainAsync()
        {
            clock.Advance(10);
            return open.Page.Clock.FastForwardAsync(Refresh);
        }

        static StoreMaster Young(int seconds) => new()
        {
            EndPoint = "redis-1:6379",
            Up = true,
            VotesIn = TimeSpan.FromSeconds(seconds),
        };
    }

    [ChromiumFact]
    public async Task Overview_InAProlongedGracePeriod_DoesNotClaimThatNoLockWasLost()
    {
        const string Losses = "[aria-label='Losses, last 5 minutes']";
        using var local = new LocalLockService();
        var well = new LockCluster { Members = [], Store = "redis" };
        var cluster = new FixedCluster(local, well with
        {
            Masters = [new() { EndPoint = "redis:6379", Up = true, VotesIn = TimeSpan.FromSeconds(3) }],
            Findings =
            [
                new() { Subject = "failover", Level = StoreFindingLevel.Warning, Message = "X", EventId = 1037 },
            ],
        });
        var clock = new SimClock();
        await using var server = await RunningServer.StartAsync(local, services: services => services
            .AddSingleton<ILockMonitor>(cluster).AddSingleton<TimeProvider>(clock));
        await using var open = await OpenPage.NewAsync(browser, server.Address, inOwnWindow: true);
        await open.Page.Clock.InstallAsync();
        await open.GoAsync("#/");

        await open.Expect("#problems li").ToHaveCountAsync(2);
        await open.Expect($"{Losses} .small").ToHaveTextAsync("0 expired, unknown number lost, 0 revoked in total");
        await open.Expect($"{Losses} b").ToHaveTextAsync("–");
        await open.Expect("#problems").Not.ToContainTextAsync("vote");
        cluster.Cluster = well;
        clock.Advance(10);
        await open.Page.Clock.FastForwardAsync(Refresh);
        await open.Expect($"{Losses} .small").ToHaveTextAsync("0 expired, 0 lost, 0 revoked in total");
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Banner_OfAServiceThatWorks_IsNotThere_NorForAKeyWithPrefixes()
    {
        var keys = new Keys();
        using var local = new LocalLockService();
        await using var well = await RunningServer.StartAsync();
        await using var ill = await StartAsync(local, new LockCluster { Members = [] }, keys);
        foreach (var open in new[]
        {
            await OpenPage.OpenAsync(browser, well.Address),
            await OpenPage.SignInAsync(browser, ill.Address, keys.TenantA),
        })
        {
            await open.Expect("[aria-label='Locks held'] b").ToHaveTextAsync("0");
            await open.Expect("#problems").ToBeHiddenAsync();
            open.HasNoComplaints();
            await open.DisposeAsync();
        }
    }

    [ChromiumFact]
    public async Task Cluster_TellsItsVersionAndLimits()
    {
        await using var server = await RunningServer.StartAsync();
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("#version").ToContainTextAsync("version 0.");
        await open.Expect("#limits").ToContainTextAsync("100 ms to 10 min 0 s");
        await open.Expect("#limits").ToContainTextAsync("1,024");
        foreach (var width in new[] { 1440, 390 })
        {
            await open.ResizeAsync(width);
            await open.FitsAsync();
        }

        open.HasNoComplaints();
    }

    private static Task<RunningServer> StartAsync(LocalLockService local, LockCluster cluster, Keys? keys = null) =>
        RunningServer.StartAsync(local, settings: keys?.Settings, services: services => services
            .AddSingleton<ILockMonitor>(new FixedCluster(local, cluster))
            .AddHealthChecks().AddCheck(
                LockServerHealthChecks.Store, static () => HealthCheckResult.Unhealthy(Cause),
                [LockServerHealthChecks.Tag]));
}
