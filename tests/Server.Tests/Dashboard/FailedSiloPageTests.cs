using System.Text.RegularExpressions;
using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests.Dashboard;

/// <summary>What the pages say about a silo that hangs or is dead, and about the holders on it.</summary>
[Collection(PageCollection.Name)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class FailedSiloPageTests(Browser browser) : IDisposable
{
    private const string Expiry = @"Unless it is renewed, its lease expires in \d+ min \d+ s, at \d\d:\d\d:\d\d\.";

    private static readonly LockMember Well =
        new() { Name = "well", Address = "S10.0.0.1:11111:1", Status = "Active", Answered = true };

    private static readonly LockMember Hung =
        new() { Name = "hung", Address = "S10.0.0.2:11111:1", Status = "Active", IsServedByStandbys = true };

    private static readonly LockMember Dead = new()
    {
        Name = "dead",
        Address = "S10.0.0.3:11111:1",
        Status = "Dead",
        DeclaredDeadAt = DateTimeOffset.UnixEpoch,
        IsReplaced = false,
    };

    private readonly LocalLockService _local = new();
    private FixedCluster? _cluster;

    public void Dispose() => _local.Dispose();

    [ChromiumFact]
    public async Task Cards_OfFailedSilos_SayWhoServesTheirLocksAndWhatToDo()
    {
        var off = Hung with { Name = "off", Address = "S4:1:1", IsServedByStandbys = false, WhyUnserved = "X" };
        await using var server = await StartAsync([Well, Hung, off, Dead]);
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster", width: 390);

        await open.Expect(".member .advice:visible").ToHaveTextAsync(
        [
            "Standbys serve its locks. Restart it, or repair its network.",
            "No standby serves its locks, because X. Kill it, so that other silos take them over sooner.",
            "Other silos take over its locks. Start a silo in its place.",
        ]);
        await open.FitsAsync();
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Silo_ThatWasReplaced_KeepsItsCardWithoutAnAlarm()
    {
        await using var server = await StartAsync([Well, Dead with { IsReplaced = true }]);
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/cluster");

        await open.Expect("[aria-label=dead] .pill").ToHaveTextAsync("Dead, replaced");
        await open.Expect(".member[data-tone=bad]").ToHaveCountAsync(0);
        await open.Expect("#trouble").ToBeHiddenAsync();
        await open.Expect(".head").ToContainTextAsync("1 of 1 silo reachable");
        open.HasNoComplaints();
    }

    [ChromiumTheory]
    [InlineData("S10.0.0.2:11111:1", @"is on silo hung \(10.0.0.2:11111\), which does not answer")]
    [InlineData("S10.0.0.3:11111:1", @"is on silo dead \(10.0.0.3:11111\), which is dead")]
    public async Task Holder_OnAFailedSilo_IsNamedWithItsExpiry(string silo, string where)
    {
        await using var server = await StartAsync([Well, Hung, Dead], found =>
        {
            var healthy = found.Holder! with { Name = "healthy", Silo = Well.Address };
            return found with { Holder = healthy, Holders = [healthy, found.Holder! with { Silo = silo }] };
        });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/locks/k", width: 390);

        await open.Expect("#failed-holders").ToHaveTextAsync(new Regex($@"^The holder order/1 {where}\. {Expiry}$"));
        await open.FitsAsync();
        open.HasNoComplaints();
    }

    /// <summary>The silo that was declared dead before the grant cannot have the holder.</summary>
    [ChromiumFact]
    public async Task Holder_ThatOnlyTheStoreKnows_MayBeOnTheSiloThatHangs()
    {
        await using var server = await StartAsync(
            [Well, Hung, Dead], static found => found with { IsHeldElsewhere = true });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/locks/k");

        await open.Expect("#failed-holders").ToHaveTextAsync(new Regex(
            @"^The holder order/1 has not renewed here, and may be on silo hung \(10.0.0.2:11111\), which does not "
            + $@"answer\. {Expiry}$"));
        open.HasNoComplaints();
    }

    [ChromiumFact]
    public async Task Holder_WhoseSiloAnswersAgain_LosesItsWarning()
    {
        await using var server = await StartAsync(
            [Hung, Dead], static found => found with { Holder = found.Holder! with { Silo = Hung.Address } });
        await using var open = await OpenPage.OpenAsync(browser, server.Address, "#/locks/k");
        await open.Expect("#failed-holders").ToBeVisibleAsync();

        _cluster!.Cluster = new() { Members = [Hung with { Answered = true }, Dead] };

        await open.Expect("#failed-holders").ToBeHiddenAsync();
    }

    private async Task<RunningServer> StartAsync(LockMember[] members, Func<LockSnapshot, LockSnapshot>? show = null)
    {
        await _local.AcquireAsync("k", new() { Id = RequestId.New(), Holder = "order/1", Ttl = Taking.LongTtl });
        var service = Interposed.Before(_local, (method, _) =>
            method == nameof(ILockService.GetAsync) ? new ValueTask<LockSnapshot>(ShowAsync()) : null);
        _cluster = new(_local, new() { Members = members });
        return await RunningServer.StartAsync(
            service, services: services => services.AddSingleton<ILockMonitor>(_cluster));

        async Task<LockSnapshot> ShowAsync() => show!(await _local.GetAsync("k"));
    }
}
