using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

/// <summary>The lock service shows the callers that are still waiting inside a client.</summary>
public sealed class BacklogTests : IDisposable
{
    private const string Key = "stock/1";

    private readonly SimClock _clock = new();
    private readonly LogLines _log = new(LogLevel.Information);
    private readonly LocalLockService _service;
    private readonly LockClient _client;

    public BacklogTests()
    {
        _service = new(new() { Audit = _log, LongHeld = ["leader/"] }, _clock);
        _client = new(_service, new() { Holder = "shop", Acquire = new() { DetectDeadlocks = false } }, _clock);
    }

    public void Dispose()
    {
        _client.Dispose();
        _service.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData("shop", 12)]
    [InlineData("import", 11)]
    public async Task Waiters_AreShownWithTheirProcessInAnIncidentAndInTheLog(string holder, int inside)
    {
        var held = await _client.AcquireAsync(Key, holder == "shop" ? null : new() { Holder = holder });
        var waits = UseAsync(Key, 12);

        _clock.Advance(1);
        var shown = await _service.GetAsync(Key);
        _clock.Advance(5);

        Assert.Equal((12, inside, 1), (shown.WaiterCount, shown.WaitingOnSilos, shown.LongestWait?.TotalSeconds));
        Assert.Equal([("shop", inside)], shown.Backlogs.Select(static each => (each.Process, each.Count)));
        Assert.Equal(12, (await _service.OverviewAsync()).Waiting);
        Assert.Equal(12, Assert.Single((await _service.ListAsync(new())).Locks).WaiterCount);
        var incident = Assert.Single((await FamilyAsync()).Incidents);
        Assert.Equal((holder, 12, 72), (incident.Holder, incident.Waiters, incident.WaitCaused.TotalSeconds));
        await held.ReleaseAsync();
        await waits.Soon();
        await Poll.UntilAsync(() => !_log.All.IsEmpty, "the long wait", TimeSpan.FromMinutes(1));
        Assert.Matches($"^shop has waited .* Holder: {holder};.* waiting: 12;", Assert.Single(_log.All));
    }

    [Theory]
    [InlineData(4.0)]
    [InlineData(4.5)]
    [InlineData(0.5)]
    public async Task Waiting_BehindAnotherClient_IsChargedToItsHolder(double seconds)
    {
        var grain = await _client.AcquireAsync(Key, new() { Holder = "restock/1" });
        var process = await _client.AcquireAsync("stock/2");
        var waits = Enumerable.Range(0, 3).Select(order => UseAsync("stock/2", 1, new() { Holder = $"order/{order}" }))
            .Append(UseAsync(Key, 20)).ToList();
        _clock.Advance(seconds);

        await grain.ReleaseAsync();
        await process.ReleaseAsync();
        await Task.WhenAll(waits).Soon();
        _clock.Advance(1);

        Assert.Equal(
            [("restock", 20 * seconds), ("shop", 3 * seconds)],
            (await FamilyAsync()).Holders.Take(2).Select(static each => (each.Name, each.WaitCaused.TotalSeconds)));
    }

    [Fact]
    public async Task Waiters_ForALongHeldKey_AreShownButNotCharged()
    {
        await _service.AcquireAsync("leader/1", Some.LockRequest(1) with { Ttl = TimeSpan.FromMinutes(1) });
        _ = UseAsync("leader/1", 3).Observed();

        _clock.Advance(6);

        Assert.Equal(3, (await _service.GetAsync("leader/1")).WaiterCount);
        Assert.True(await FamilyAsync() is { Incidents: [], Holders: [] });
    }

    [Fact]
    public async Task Backlog_OfAClientThatFallsSilent_Expires()
    {
        await using var held = await _client.AcquireAsync(Key);
        await ReportAsync(new(1, "crashed", 5, default));
        _clock.Advance(2);
        await ReportAsync(new(2, "alive", 7, default));
        Assert.Equal(12, (await _service.GetAsync(Key)).WaiterCount);

        _clock.Advance(1);

        Assert.Equal(7, (await _service.GetAsync(Key)).WaiterCount);
    }

    [Fact]
    public async Task Backlog_ThatClaimsADay_IsCutToWhatTheServiceHasSeen()
    {
        await using var held = await _client.AcquireAsync(Key);
        _clock.Advance(2);

        await ReportAsync(new(1, "tenant", 1, TimeSpan.FromDays(1)));

        Assert.Equal(5, (await _service.GetAsync(Key)).LongestWait?.TotalSeconds);
    }

    [Fact]
    public async Task Backlog_ThatOutlastsManyHolders_KeepsItsLongestWait()
    {
        var held = await _client.AcquireAsync(Key, new() { Holder = "0" });
        for (var second = 1; second <= 10; second++)
        {
            var next = _client.AcquireAsync(Key, new() { Holder = $"{second}" }).AsTask();
            _clock.Advance(1);
            await held.DisposeAsync();
            held = await next.Soon();
            await ReportAsync(new(1, "patient", 1, TimeSpan.FromSeconds(second)));
        }

        Assert.Equal(10, (await _service.GetAsync(Key)).LongestWait?.TotalSeconds);
        GC.KeepAlive(held);
    }

    [Fact]
    public async Task Hold_AfterTheFailuresAndAmongBriefWaits_IsNoIncident()
    {
        await using var held = await _client.AcquireAsync(Key);
        _clock.Advance(0.1);

        await ReportAsync(new(1, "busy", 60, TimeSpan.FromMilliseconds(5)) { Failed = 3 });
        _clock.Advance(0.5);

        Assert.Empty((await FamilyAsync()).Incidents);
    }

    [Fact]
    public async Task Waiter_ThatFailsWhileItsReportIsOnItsWay_CountsOnce()
    {
        await using var held = await _client.AcquireAsync(Key);
        var waited = TimeSpan.FromSeconds(1);
        ((ILocalWaitRecorder)_service).Record(new(Key, default, default, LockEventKind.TimedOut, waited));

        await ReportAsync(new(1, "shop", 1, waited));

        Assert.True((await FamilyAsync()).Incidents is [{ Waiters: 1, Failed: 1 }]);
    }

    [Fact]
    public async Task Keys_BeyondTheLimit_AreThoseWithTheFewestWaiters()
    {
        var held = new List<ILockHandle>();
        for (var i = 0; i <= WaitReporter.MaxBacklogs; i++)
        {
            held.Add(await _client.AcquireAsync($"stock/{i}"));
            _ = UseAsync($"stock/{i}", i == 0 ? 1 : 2).Observed();
        }

        _clock.Advance(1);

        Assert.Equal(2 * WaitReporter.MaxBacklogs, (await _service.OverviewAsync()).Waiting);
        GC.KeepAlive(held);
    }

    [Fact]
    public async Task Report_OnAnAutoAdvancingClock_DoesNotUseUpTheNextInterval()
    {
        var inner = new SimClock();
        var clock = new AutoAdvancingClock(inner, TimeSpan.FromMilliseconds(1));
        using var service = new LocalLockService(time: clock);
        using var client = new LockClient(service, new() { Acquire = new() { DetectDeadlocks = false } }, clock);
        await using var held = await client.AcquireAsync(Key);
        _ = client.AcquireAsync(Key).AsTask().Observed();

        inner.Advance(BacklogReport.Interval);

        Assert.True(inner.IsTimerDueWithin(BacklogReport.Interval));
        Assert.False(inner.IsTimerDueWithin(BacklogReport.Interval - TimeSpan.FromTicks(1)));
    }

    [Fact]
    public void Reports_OnAClockThatAdvancesNotablyAtEachRead_LeaveItAloneAsInRelease08()
    {
        var inner = new SimClock();
        var clock = new AutoAdvancingClock(inner, TimeSpan.FromMilliseconds(500));
        var patient = new AcquireOptions
        {
            DetectDeadlocks = false,
            Ttl = TimeSpan.FromMinutes(10),
            Wait = TimeSpan.FromMinutes(10),
        };
        using var client = new LockClient(_service, new() { Acquire = patient }, clock);
        var held = client.AcquireAsync(Key).AsTask();
        var waiting = client.AcquireAsync(Key).AsTask().Observed();

        inner.Advance(BacklogReport.Interval);

        Assert.Equal((true, false), (held.IsCompletedSuccessfully, waiting.IsCompleted));
        Assert.False(inner.IsTimerDueWithin(BacklogReport.Interval));
    }

    private Task UseAsync(LockKey key, int count, AcquireOptions? options = null) => Task.WhenAll(
        Enumerable.Range(0, count).Select(async _ => await (await _client.AcquireAsync(key, options)).DisposeAsync()));

    private ValueTask<bool> ReportAsync(BacklogReport report) =>
        ((ICallerSummaryRecorder)_service).RecordAsync(Key, CallerSummary.Of(report));

    private async Task<FamilyContention> FamilyAsync() => Assert.Single((await _service.ContentionAsync()).Families);
}
