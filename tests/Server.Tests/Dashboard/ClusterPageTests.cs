using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Tests.Embedding;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace LockActors.Server.Tests.Dashboard;

/// <summary>What the cluster page says of silos and masters.</summary>
[Collection(PageCollection.Name)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ClusterPageTests(Browser browser)
{
    /// <summary>Names of masters that differ at their end, and at their beginning.</summary>
    public static TheoryData<string[]> Masters => new()
    {
        { ["127.0.0.1:19001", "127.0.0.1:19002", "127.0.0.1:19003"] },
        { ["redis-0.redis.locks.svc.cluster.local:6379", "redis-1.redis.locks.svc.cluster.local:6379"] },
    };

    [ChromiumTheory]
    [MemberData(nameof(Masters))]
    public async Task Masters_ShowTheirWholeAddress_OnADeskAndOnAPhone(string[] names)
    {
        using var local = new LocalLockService();
        await using var server = await StartAsync(local, new LockCluster
        {
            Members = [],
            Store = "redlock",
            Masters = [.. names.Select(name => new StoreMaster { EndPoint = name })],
        });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");
        foreach (var width in new[] { 1440, 390 })
        {
            await open.ResizeAsync(width);
            await open.Expect("#masters h3").ToHaveTextAsync(names);
            Assert.Equal(names, await open.Find("#masters h3").EvaluateAllAsync<string[]>(
                "all => all.filter(e => e.scrollWidth <= e.clientWidth).map(e => e.title)"));
        }

        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Master_ThatCatchesUp_IsToldApartFromOneThatWaits()
    {
        using var local = new LocalLockService();
        StoreMaster waiting = new() { EndPoint = "redis-1:6379", Up = true, VotesIn = TimeSpan.FromMinutes(9) };
        await using var server = await StartAsync(local, new LockCluster
        {
            Members = [],
            Store = "redlock",
            Masters = [waiting, waiting with { EndPoint = "redis-2:6379", CatchingUp = true }],
        });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("#masters .pill").ToHaveTextAsync(["Recently restarted", "Catching up"]);
        await open.Expect("#masters dt:last-of-type").ToHaveTextAsync(["Can vote in", "Can vote within"]);
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Findings_AreListedAsText_TheMostSeriousFirst()
    {
        using var local = new LocalLockService();
        var findings = Enum.GetValues<StoreFindingLevel>()
            .Select(static level => new StoreFinding { Subject = "memory", Level = level, Message = $"<{level}>" });
        await using var server =
            await StartAsync(local, new LockCluster { Members = [], Store = "redis", Findings = [.. findings] });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("#findings p").ToHaveTextAsync(["<Error>", "<Warning>", "<Unknown>", "<Info>"]);
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task File_HasNeitherAVoteNorARunTime()
    {
        using var local = new LocalLockService();
        StoreMaster file = new() { EndPoint = "/var/lib/lockactors/locks.db", Up = true, Votes = true };
        await using var server =
            await StartAsync(local, new LockCluster { Members = [], Store = "file", Masters = [file] });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("#masters .pill").ToHaveTextAsync("Up");
        await open.Expect("#masters dt").ToHaveTextAsync("Latency");
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Silo_ThatIsDead_StandsOutInRed_InLightAndInDark()
    {
        using var local = new LocalLockService();
        await using var server = await StartAsync(local, new LockCluster
        {
            Members =
            [
                new() { Name = "silo-1", Address = "S10.0.0.1:11111:1", Status = "Active", Answered = true },
                new() { Name = "silo-2", Address = "S10.0.0.2:11111:1", Status = "Dead" },
            ],
        });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        var pill = open.Find("[aria-label='silo-2'] .pill");
        await Assertions.Expect(pill).ToHaveTextAsync("Dead");
        var alert = open.Find("#trouble");
        await Assertions.Expect(alert).ToHaveTextAsync("1 dead");
        foreach (var (scheme, red) in new[]
        {
            (ColorScheme.Light, "rgb(179, 38, 30)"), (ColorScheme.Dark, "rgb(255, 138, 128)"),
        })
        {
            await open.PaintAsync(scheme);
            await Assertions.Expect(pill).ToHaveCSSAsync("color", red);
            await Assertions.Expect(alert).ToHaveCSSAsync("color", red);
            await open.Expect("[aria-label='silo-2']").ToHaveCSSAsync("border-top-color", red);
        }

        open.HasNoComplaints();
    }

    [ChromiumTheory]
    [InlineData("redis", "Up")]
    [InlineData("redlock", "Can vote")]
    public async Task Master_OnlyInAQuorum_HasAVote(string store, string shown)
    {
        using var local = new LocalLockService();
        StoreMaster master = new() { EndPoint = "redis:6379", Up = true, Votes = true };
        await using var server =
            await StartAsync(local, new LockCluster { Members = [], Store = store, Masters = [master] });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("#masters .pill").ToHaveTextAsync(shown);
    }

    [ChromiumFact]
    public async Task Silo_WithLocks_LeadsToTheirHoldersAndWaiters()
    {
        using var local = new LocalLockService();
        var own = (await ((ILockMonitor)local).ClusterAsync(CancellationToken.None)).Members[0] with { Name = "own" };
        var other = own with { Name = "other", Address = "S10.0.0.2:11111:152304" };
        await using var server = await StartAsync(local, new LockCluster { Members = [own, other], Store = "storage" });
        await server.TakeAsync("stock/desk", "order/1");
        var grant = await server.TakeAsync("stock/lamp", "order/2");
        var waiting = server.WaitAsync("stock/lamp", "order/3");
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster", width: 390);

        await open.Expect("[aria-label=own] .grains .mono").ToHaveTextAsync(["stock/lamp", "stock/desk"]);
        await open.Expect("[aria-label=other] .mono").ToHaveTextAsync(["10.0.0.2:11111"]);
        await open.Expect("#masters").Not.ToContainTextAsync("in memory");
        await open.FitsAsync();
        await open.Find("[aria-label=own] .all").ClickAsync();
        await open.Expect(".lock-row .key").ToHaveTextAsync(["stock/lamp", "stock/desk"]);
        await open.GoAsync("#/cluster");
        await open.Find(".grains a").First.ClickAsync();

        await open.Expect("#holder").ToHaveTextAsync("order/2");
        await open.Expect("#queue").ToContainTextAsync("order/3");
        open.HasNoComplaints();
        await server.Service.ReleaseAsync("stock/lamp", grant.LeaseId);
        await waiting;
    }

    [ChromiumFact]
    public async Task Silo_WithThousandsOfLocks_ShowsItsBusiestFirst()
    {
        await using var server = await RunningServer.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 3000).Select(cart => server.TakeAsync($"carts/{cart}")));
        var grant = await server.TakeAsync("stock/lamp");
        var waiting = server.WaitAsync("stock/lamp", "order/3");
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect(".grains .mono >> nth=0").ToHaveTextAsync("stock/lamp");
        await server.Service.ReleaseAsync("stock/lamp", grant.LeaseId);
        await waiting;
    }

    [ChromiumTheory]
    [InlineData("/locks/orleans", true)]
    [InlineData("/orleans", false)]
    public async Task OrleansDashboard_IsOffered_OnlyWhereItsLinkLeads(string path, bool isOffered)
    {
        using var local = new LocalLockService();
        LockMember silo = new() { Name = "silo", Address = "S10.0.0.1:11111:1", Status = "Active" };
        await using var app = await EmbeddingApp.StartAsync(
            routes =>
            {
                routes.MapGroup("/locks").MapLockServer();
                routes.MapGroup(path).MapGet("/", static () => "Orleans");
            },
            services => services.AddSingleton<ILockMonitor>(new FixedCluster(local, new() { Members = [silo] })));
        await using var open = await OpenPage.OpenAsync(browser, new Uri(app.Address, "/locks/"), "#/cluster");

        await open.Expect("#version").ToContainTextAsync("version");
        await open.Expect("#members h3").ToHaveTextAsync("silo");
        Assert.Equal(isOffered, await open.Find("a[href=orleans]").IsVisibleAsync());
    }

    [ChromiumFact]
    public async Task Card_SaysWhetherItsSiloIsReadyToBeAStandby()
    {
        using var local = new LocalLockService();
        LockMember old = new() { Name = "old", Address = "S10.0.0.1:11111:1", Status = "Active", Answered = true };
        var ready = old with { Name = "ready", Address = "S10.0.0.2:11111:1", IsStandbyReady = true };
        var off = old with { Name = "off", Address = "S10.0.0.3:11111:1", IsStandbyReady = false, WhyNoStandby = "X" };
        await using var server = await StartAsync(local, new() { Members = [old, ready, off] });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("[aria-label=ready] .standby").ToHaveTextAsync("Ready");
        await open.Expect("[aria-label=off] .standby").ToHaveTextAsync("No, because X");
        await open.Expect("[aria-label=old] .standby").ToBeHiddenAsync();
    }

    private static Task<RunningServer> StartAsync(LocalLockService local, LockCluster cluster) =>
        RunningServer.StartAsync(
            local, services: services => services.AddSingleton<ILockMonitor>(new FixedCluster(local, cluster)));
}
