using System.Net;
using System.Net.Http.Json;
using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Monitoring;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests.Http;

/// <summary>An HTTP client reports what its callers experience inside it to the server's contention history.</summary>
public sealed class WaitReportTests : IAsyncLifetime, IDisposable
{
    private const string Waits = "waits";
    private const int Interval = 2;

    private readonly SimClock _clock = new();
    private readonly Trip _trip = new();
    private readonly LogLines _log = new(LogLevel.Warning);
    private readonly LocalLockService _local;
    private RunningServer _server = null!;
    private HttpLockService _service = null!;
    private LockClient _client = null!;

    public WaitReportTests() => _local = new(time: _clock);

    private ILocalWaitRecorder Recorder => Assert.IsAssignableFrom<ILocalWaitRecorder>(_service);

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_local, services: all => all.AddSingleton<TimeProvider>(_clock));
        var options = new HttpLockOptions { CreateHandler = () => _trip, Timeout = TimeSpan.FromMinutes(1) };
        _service = new(_server.Address, options, _clock, new Logger<HttpLockService>(_log));
        _client = new(_service, new(), _clock);
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose()
    {
        _client.Dispose();
        _service.Dispose();
        _local.Dispose();
        _trip.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Waits_InTheClient_AreInTheHistoryOfAServerThatRefusesBacklogsAsRelease08(bool handsOff)
    {
        _trip.On = (verb, number, next) => (verb, number) != (Waits, 1) ? next() : Task.FromResult(
            new HttpResponseMessage(HttpStatusCode.BadRequest)
            {
                Content = JsonContent.Create(new { field = "backlog" }),
            });
        var options = new LockClientOptions
        {
            Holder = "shop",
            Acquire = new() { DetectDeadlocks = false },
            LocalHandoffTime = handsOff ? TimeSpan.FromMinutes(1) : null,
        };
        using var client = new LockClient(_service, options, _clock);
        var first = await client.AcquireAsync("stock/lamp");
        var next = client.AcquireAsync("stock/lamp").AsTask();
        var timeouts = Enumerable.Range(0, 20)
            .Select(_ => client.TryAcquireAsync("stock/lamp", new() { Wait = TimeSpan.FromSeconds(2) }).AsTask())
            .ToList();
        _clock.Advance(2);
        Assert.All(await Task.WhenAll(timeouts).Soon(), Assert.Null);
        _clock.Advance(1);
        await first.DisposeAsync();
        await using var second = await next.Soon();
        Assert.Equal(1, _trip.Count(Waits));

        _clock.Advance(1);

        var stock = await FamilyAsync(static family => family.Timeouts > 0);
        Assert.Equal((20, 43, 2), (stock.Timeouts, stock.TimeWaited.TotalSeconds, stock.Grants));
        Assert.Equal(("shop", 1), (stock.Holders[0].Name, stock.Holders[0].WaitShare));
        Assert.InRange(stock.FailedWait.P50.TotalSeconds, 2, 2.25);
        Assert.InRange(stock.Wait.Max.TotalSeconds, handsOff ? 3 : 0, 3.375);
        Assert.Equal(2, _trip.Count(Waits));
        Assert.Equal(new(20, 0, 0, 0), (await _local.OverviewAsync()).Failures);
    }

    [Fact]
    public async Task Waiters_InTheClient_AreShownUntilTheyLeave()
    {
        using var cancel = new CancellationTokenSource();
        var options = new AcquireOptions { DetectDeadlocks = false };
        await using var held = await _client.AcquireAsync("stock/lamp", options);
        var waits = Task.WhenAll(
            Enumerable.Range(0, 12).Select(_ => _client.AcquireAsync("stock/lamp", options, cancel.Token).AsTask()));

        _clock.Advance(1);

        await UntilAsync(static shown => shown.Backlogs is [{ Count: 12, LongestWait.TotalSeconds: 1 }]);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits);
        await UntilAsync(static shown => shown.WaiterCount == 0);
        _clock.Advance(Interval);
        var stock = await FamilyAsync(static family => family.FailedWait.Count > 0);
        Assert.True(stock.Incidents is [{ Waiters: 12, Failed: 12 }], string.Join(", ", stock.Incidents));
        Assert.Equal(new(0, 12, 0, 0), (await _local.OverviewAsync()).Failures);

        Task UntilAsync(Func<LockSnapshot, bool> isShown) => Poll.UntilAsync(
            async () => isShown(await _service.GetAsync("stock/lamp")), "the waiters", RunningServer.Patience);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Timeout_OfTheLastWaiter_WaitsBrieflyUntilItIsNoLongerShown(bool isAnswered)
    {
        var (sent, answer) = (new TaskCompletionSource(), new TaskCompletionSource());
        _trip.On = async (verb, number, next) =>
        {
            if ((verb, number) == (Waits, 2))
            {
                sent.SetResult();
                await answer.Task;
            }

            return await next();
        };
        var options = new AcquireOptions { DetectDeadlocks = false, Wait = TimeSpan.FromSeconds(1.5) };
        await using var held = await _client.AcquireAsync("stock/lamp", options);
        var wait = _client.TryAcquireAsync("stock/lamp", options).AsTask();
        _clock.Advance(1.5);
        await sent.Task.Soon();
        await Poll.UntilAsync(
            () => wait.IsCompleted || _clock.IsTimerDueWithin(BestEffortRetry.Courtesy),
            "the timeout",
            RunningServer.Patience);
        Assert.False(wait.IsCompleted);

        (isAnswered ? answer.SetResult : (Action)(() => _clock.Advance(BestEffortRetry.Courtesy)))();

        Assert.Null(await wait.Soon());
        Assert.Equal(isAnswered ? 0 : 1, (await _local.GetAsync("stock/lamp")).WaiterCount);
    }

    [Fact]
    public async Task Lock_WithoutContention_IsNotReported()
    {
        await (await _client.AcquireAsync("stock/lamp")).DisposeAsync();

        _clock.Advance(10 * Interval);

        Assert.Equal(0, _trip.Count(Waits));
    }

    [Fact]
    public async Task Acquires_ThatTheClientSheds_AreCountedWithoutThoseThatTheServerFails()
    {
        var answer = new TaskCompletionSource();
        _trip.On = async (verb, _, next) =>
        {
            if (verb != "acquire")
            {
                return await next();
            }

            await answer.Task;
            return new(HttpStatusCode.ServiceUnavailable);
        };
        var request = Some.LockRequest(1, wait: 1);
        var acquires = Enumerable.Range(0, 8 * AcquireGate.Capacity)
            .Select(at => _service.AcquireAsync($"orders/{at}", request with { Id = RequestId.New() }).AsTask())
            .ToList();

        _clock.Advance(1);
        answer.SetResult();
        var shed = (await Task.WhenAll(acquires).Soon()).Count(static reply => reply == AcquireGate.Overloaded);
        _clock.Advance(Interval);

        Assert.InRange(shed, 33, acquires.Count - 1);
        var orders = await FamilyAsync(family => family.Failures!.Overloaded >= shed);
        Assert.Equal(new() { Overloaded = shed }, orders.Failures);
        Assert.Equal(33, _trip.Count(Waits));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(502)]
    public async Task Acquire_ThatNoServerAnswers_IsCountedAfterwards(int status)
    {
        _trip.On = (verb, _, next) => verb != "acquire" ? next()
            : status == 0 ? throw new HttpRequestException("The server is down.")
            : Task.FromResult(new HttpResponseMessage((HttpStatusCode)status));
        await _service.AcquireAsync("stock/lamp", Some.LockRequest(1)).AsTask().Soon();

        _clock.Advance(Interval);

        var stock = await FamilyAsync(static family => family.Problems.Count > 0);
        Assert.Equal(new() { SiloUnavailable = 1 }, stock.Failures);
    }

    [Fact]
    public async Task Waits_OfEveryLengthBehindManyHolders_FitIntoOneReport()
    {
        for (var i = 0; i < 300; i++)
        {
            var waited = TimeSpan.FromMilliseconds(Math.Pow(1.07, i) / 10);
            var holder = i == 299 ? " /blank" : new string((char)('а' + (i % 30)), HolderName.MaxLength);
            foreach (var end in (LockEventKind[])[LockEventKind.Granted, LockEventKind.TimedOut])
            {
                Recorder.Record(new("stock/lamp", default, default, end, waited)
                {
                    Holder = holder,
                    BehindHolder = waited,
                });
            }
        }

        _clock.Advance(Interval);

        var stock = await FamilyAsync(static family => family.Timeouts > 0);
        Assert.Equal((300, 300, 300), (stock.Grants, stock.Timeouts, stock.FailedWait.Count));
    }

    [Theory]
    [InlineData(404)]
    [InlineData(403)]
    [InlineData(429)]
    public async Task Server_OfRelease07OrBehindAProxy_GetsOneReportAMinuteAndCausesNoFailure(int status)
    {
        _trip.On = (_, number, next) =>
            number == 1 ? Task.FromResult(new HttpResponseMessage((HttpStatusCode)status)) : next();

        TimeOut("stock/1", "stock/2", "stock/3");
        _clock.Advance(Interval);
        TimeOut("stock/1");
        _clock.Advance(59);

        Assert.Equal(1, _trip.Count(Waits));
        Assert.Null(_service.LastFailure);
        TimeOut("stock/1");
        _clock.Advance(Interval);
        Assert.Equal(1, (await FamilyAsync(static family => family.Timeouts > 0)).Timeouts);
        Assert.Empty(_log.All);
    }

    [Fact]
    public async Task Key_OutsideThePrefixes_DoesNotPauseTheReportsOfOthers()
    {
        _trip.On = (_, number, next) => number > 1 ? next() : Task.FromResult(
            new HttpResponseMessage(HttpStatusCode.Forbidden) { Content = JsonContent.Create(new { field = "key" }) });

        TimeOut("foreign/1", "stock/1");
        _clock.Advance(Interval);

        Assert.Equal("stock/*", (await FamilyAsync(static family => family.Timeouts > 0)).Name);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(503)]
    public async Task Report_DuringAnOutage_IsSentAgainAndCausesNoFailure(int status)
    {
        _trip.On = (_, number, next) => number > 1 ? next()
            : status == 0 ? throw new HttpRequestException("The server is down.")
            : Task.FromResult(new HttpResponseMessage((HttpStatusCode)status));
        TimeOut("stock/1");
        _clock.Advance(Interval);
        Assert.Null(_service.LastFailure);

        _clock.Advance(Interval);

        Assert.Equal(1, (await FamilyAsync(static family => family.Timeouts > 0)).Timeouts);
        Assert.Empty(_log.All);
    }

    [Fact]
    public async Task Report_WhoseFirstCopyArrivesLate_IsCountedOnce()
    {
        using var http = new HttpClient { BaseAddress = _server.Address };
        foreach (var (key, reportId) in new[] { (1, 7), (1, 7), (2, 7), (1, 8), (1, 0), (1, 0) })
        {
            using var answer = await http.PostAsJsonAsync(
                $"v1/locks/stock:{key}/waits", new { waitedMs = 1, timeouts = 1, reportId });
        }

        Assert.Equal(5, (await FamilyAsync(static family => family.Timeouts > 0)).Timeouts);
    }

    [Fact]
    public void Report_ThatIsSentAgain_IsUnchangedAndFollowedByLaterWaits()
    {
        var sender = new SenderThatFailsOnce();
        using var reporter = new WaitReporter(WaitReport.EachTo(sender), _clock);

        for (var round = 0; round < 3; round++)
        {
            reporter.Record(new("stock/lamp", default, default, LockEventKind.TimedOut, TimeSpan.FromSeconds(1)));
            _clock.Advance(Interval);
        }

        Assert.Equal(
            [(1, true), (1, true), (2, false)],
            sender.Sent.Select(each => (each.Totals.Timeouts, each.Id == sender.Sent[0].Id)));
    }

    [Fact]
    public async Task FirstReport_ThatHangs_HoldsBackOtherReportsButNoCallOrDisposal()
    {
        var never = new TaskCompletionSource<HttpResponseMessage>();
        _trip.On = (verb, _, next) => verb == Waits ? never.Task : next();
        TimeOut("stock/lamp", "stock/chair");
        _clock.Advance(Interval);
        TimeOut("stock/lamp");
        _clock.Advance(Interval);

        await (await _client.AcquireAsync("stock/lamp").AsTask().Soon()).DisposeAsync();
        TimeOut("stock/desk");
        await Task.Run(_service.Dispose).Soon();

        Assert.Equal(1, _trip.Count(Waits));
    }

    private void TimeOut(params string[] keys)
    {
        foreach (var key in keys)
        {
            Recorder.Record(new(key, default, default, LockEventKind.TimedOut, TimeSpan.FromSeconds(1)));
        }
    }

    private async Task<FamilyContention> FamilyAsync(Func<FamilyContention, bool> isReported)
    {
        await Poll.UntilAsync(
            async () => (await _local.ContentionAsync()).Families.Any(isReported),
            "the report",
            TimeSpan.FromSeconds(30));
        return Assert.Single((await _local.ContentionAsync()).Families);
    }

    private sealed class SenderThatFailsOnce : ICallerSummaryRecorder
    {
        public List<CallerSummary> Sent { get; } = [];

        public ValueTask<bool> RecordAsync(LockKey key, CallerSummary summary)
        {
            Sent.Add(summary);
            return new(Sent.Count > 1);
        }
    }
}
