using System.Diagnostics;
using System.Threading.Channels;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class ContentionTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly LocalLockService _service;

    public ContentionTests() => _service = new(
        new()
        {
            LongHeld = ["leader/"],
            LongWaitThreshold = TimeSpan.FromSeconds(2),
            Audit = new CallbackLog<ContentionTests>((_, message) => _log.Writer.TryWrite(message)),
        },
        _clock);

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Waits_AreChargedToThoseWhoHeldTheLockMeanwhile()
    {
        var began = _clock.GetUtcNow();
        var trace = new Activity("import") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        var import = Acquire("stock/lamp", "restock/7");
        trace.Stop();
        var impatient = Acquire("stock/lamp", "order/1", wait: 10);
        Task<AcquireReply>[] orders = [Acquire("stock/lamp", "order/2"), Acquire("stock/lamp", "order/3")];
        Pass(10);
        Assert.Equal(LockOutcome.TimedOut, (await impatient.Soon()).Outcome);
        await ReleaseAsync(import, after: 30);
        await ReleaseAsync(orders[0], after: 10);
        await ReleaseAsync(orders[1]);
        Pass(600);

        var stock = Assert.Single(await FamiliesAsync());

        Assert.Equal(("stock/*", 3, 1, 100), (stock.Name, stock.Grants, stock.Timeouts, stock.TimeWaited.TotalSeconds));
        Assert.Equal(100, stock.Points.Sum(static point => point.TimeWaited.TotalSeconds));
        Assert.Equal([("restock", 0.9), ("order", 0.1)], stock.Holders.Select(each => (each.Name, each.WaitShare)));
        Assert.Equal(
            new ContentionIncident
            {
                Key = "stock/lamp",
                At = began,
                Holder = "restock/7",
                TraceId = trace.TraceId.ToHexString(),
                HeldFor = TimeSpan.FromSeconds(40),
                EndedBy = LockEventKind.Released,
                Waiters = 3,
                Failed = 1,
                WaitCaused = TimeSpan.FromSeconds(90),
            },
            stock.Incidents[0]);
        Assert.Null(stock.Incidents[1].TraceId);
    }

    [Fact]
    public async Task Wait_ForReadersThatAreStillThere_IsSplitAndCountedOnce()
    {
        await Acquire("prices", "export/1", LockMode.Shared);
        Pass(1);
        var brief = Acquire("prices", "page/1", LockMode.Shared);
        _ = Acquire("prices", "editor/1");
        await ReleaseAsync(brief, after: 4);
        Pass(6);
        await FamiliesAsync();

        var prices = Assert.Single(await FamiliesAsync());

        Assert.Equal(10, prices.TimeWaited.TotalSeconds);
        Assert.Equal([("export", 0.8), ("page", 0.2)], prices.Holders.Select(each => (each.Name, each.WaitShare)));
        Assert.True(prices.Incidents[0] is { Holder: "export/1", IsOngoing: true, HeldFor.TotalSeconds: 11 });
    }

    [Fact]
    public async Task Standby_OfALongHeldLock_IsNoContention()
    {
        var leader = Acquire("leader/mail", "a");
        _ = Acquire("leader/mail", "b");
        await ReleaseAsync(leader, after: 60);

        Assert.True(await FamiliesAsync() is [{ Grants: 2, TimeWaited.Ticks: 0, Incidents: [] }]);
    }

    [Theory]
    [InlineData(0.15, false)]
    [InlineData(2.1, true)]
    public async Task Holds_ThatBecomeSlowUnderTheirOwnKeys_AreASlowdown(double seconds, bool isSlow)
    {
        var start = _clock.GetUtcNow();
        for (var order = 0; order < 200; order++)
        {
            var hold = order is >= 100 and < 140 ? seconds : 0.1;
            await ReleaseAsync(Acquire($"orders/{order}", $"order/{order}"), after: hold);
            Pass(3 - hold);
        }

        var slowdown = Assert.Single(await FamiliesAsync()).Slowdown;

        Assert.Equal(
            isSlow ? new(start.AddMinutes(5), start.AddMinutes(7), 40, Seconds(2.1), Seconds(0.1)) : null, slowdown);
    }

    [Fact]
    public async Task History_HasMinutesForAnHourAndQuartersForADay()
    {
        for (var i = 0; i < 26 * 12; i++)
        {
            await ReleaseAsync(Acquire($"orders/{i}", "a"));
            Pass(300);
        }

        var now = _clock.GetUtcNow();
        var hour = await _service.ContentionAsync();
        var day = await _service.ContentionAsync(new() { From = now.AddDays(-7) });
        var earlier = await _service.ContentionAsync(new() { To = now.AddHours(-5) });

        Assert.Equal((1, 12), (hour.Step.TotalMinutes, hour.Families[0].Grants));
        Assert.Equal((15, 24 * 12), (day.Step.TotalMinutes, day.Families[0].Grants));
        Assert.Equal([3, 3, 3, 3], earlier.Families[0].Points.Select(static point => point.Releases));
        Assert.Equal(now.AddHours(-26), day.CompleteSince);
    }

    [Theory]
    [InlineData(-30, -25, "to must be within the last 24 hours")]
    [InlineData(1, 2, "from must be in the past")]
    [InlineData(-1, -2, "from must be before to")]
    public async Task Period_OutsideTheHistory_IsRefused(int from, int to, string message)
    {
        var now = _clock.GetUtcNow();

        var error = await Assert.ThrowsAsync<ArgumentException>(async () =>
            await _service.ContentionAsync(new() { From = now.AddHours(from), To = now.AddHours(to) }));

        Assert.StartsWith(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UnrelatedKeysAndHolders_GoIntoOther_AndLeaveRoomForAnIncident()
    {
        var random = new Random(1);
        for (var i = 0; i < 3000; i++)
        {
            var name = random.GetString("abcdefghijklmnopqrstuvwxyz", 12);
            await ReleaseAsync(Acquire(name, name));
            await ReleaseAsync(Acquire($"users/{name}/cart", name), after: 0.1);
            if (i == 1500)
            {
                var holder = Acquire("stock/lamp", "restock");
                var waiter = Acquire("stock/lamp", "order");
                await ReleaseAsync(holder, after: 1);
                await ReleaseAsync(waiter);
            }
        }

        var families = await FamiliesAsync();

        Assert.Equal(["stock/*", "users/*/*", ""], families.Take(3).Select(static each => each.Name));
        Assert.Equal(6002, families.Sum(static each => each.Grants));
        Assert.Equal(51, families.Count);
        Assert.Equal(9, families[1].Holders.Count);
        Assert.Equal(300, families[1].Holders.Sum(static each => each.TimeHeld.TotalSeconds), precision: 3);
    }

    [Theory]
    [InlineData("acme/", "acme/orders/*")]
    [InlineData("stock/la", "")]
    [InlineData("stock/*", "")]
    public async Task Prefix_ShowsNoFamilyThatCouldHaveOtherKeys(string prefix, string shown)
    {
        foreach (var key in (string[])["acme/orders/1", "acme2/orders/1", "stock/lamp", "stock/desk"])
        {
            await Acquire(key, "a");
            _ = Acquire(key, "b");
        }

        Pass(1);
        var report = await _service.ContentionAsync(new() { Prefixes = [prefix] });

        Assert.Equal(shown == "" ? [] : [(shown, 1L)], report.Families.Select(each => (each.Name, each.Grants)));
    }

    [Fact]
    public async Task LongWaits_AreLoggedOnceWithTheirBlockerAndAtALimitedRate()
    {
        for (var i = 0; i < 13; i++)
        {
            Pass(i == 12 ? 60 : 0);
            var holder = Acquire($"stock/{i}", "restock/7");
            var waiter = Acquire($"stock/{i}", "order/1");
            Pass(2);
            await FamiliesAsync();
            await ReleaseAsync(holder, after: 1);
            await ReleaseAsync(waiter);
            if (i is not (10 or 11))
            {
                Assert.Equal(
                    $"order/1 has waited 00:00:02 for lock stock/{i}. Holder: restock/7; its trace: none; callers "
                    + $"waiting: 1; earlier long waits not logged: {(i == 12 ? 2 : 0)}.",
                    await _log.Reader.ReadAsync().AsTask().Soon());
            }
        }
    }

    [Theory]
    [InlineData(-180)]
    [InlineData(-1)]
    [InlineData(180)]
    public async Task Totals_AfterTheWallClockHasStepped_AreUnchanged(int minutes)
    {
        var holder = Acquire("stock/lamp", "restock/7");
        var waiter = Acquire("stock/lamp", "order/1");
        await ReleaseAsync(holder, after: 10);
        await ReleaseAsync(waiter);

        _clock.StepWall(TimeSpan.FromMinutes(minutes));

        var report = await _service.ContentionAsync(new() { From = _clock.GetUtcNow().AddHours(-6) });
        var stock = Assert.Single(report.Families);
        Assert.Equal((2, 10), (stock.Grants, stock.TimeWaited.TotalSeconds));
    }

    [Fact]
    public async Task Wait_WhoseGrantCameTooLateForItsCaller_IsOneTimeout()
    {
        var holder = Acquire("stock/lamp", "restock/7");
        await _service.AcquireAsync("stock/lamp", Some.LockRequest(1, wait: 1, hold: 0));
        await ReleaseAsync(holder);

        await CancelContext.CancelAsync(_service, "stock/lamp", Some.Request(1), CancelReason.Timeout);
        await CancelContext.CancelAsync(_service, "stock/lamp", Some.Request(1), CancelReason.Timeout);

        Assert.Equal(1, Assert.Single(await FamiliesAsync()).Timeouts);
        Assert.Equal(LockState.Free, (await _service.GetAsync("stock/lamp")).State);
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromMilliseconds(Math.Round(seconds * 1000));

    private void Pass(double seconds) => _clock.Advance(Seconds(seconds));

    private Task<AcquireReply> Acquire(string key, string holder, LockMode mode = LockMode.Exclusive, int wait = 300) =>
        _service.AcquireAsync(
            key, new() { Id = RequestId.New(), Holder = holder, Mode = mode, Ttl = Seconds(300), Wait = Seconds(wait) })
            .AsTask();

    private async Task ReleaseAsync(Task<AcquireReply> acquire, double after = 0)
    {
        var grant = (await acquire.Soon()).Grant!;
        Pass(after);
        await _service.ReleaseAsync(grant.Key, grant.LeaseId);
    }

    private async Task<IReadOnlyList<FamilyContention>> FamiliesAsync() => (await _service.ContentionAsync()).Families;
}
