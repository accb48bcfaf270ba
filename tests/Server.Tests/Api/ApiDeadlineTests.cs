using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Api;
using LockActors.Server.Security;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Tests;

/// <summary>The timers of event streams and of the list of problems, without a server.</summary>
public sealed class ApiDeadlineTests : IDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly SimClock _clock = new();
    private readonly LocalLockService _service = new(time: new SimClock());
    private readonly EventBuffer _events = new();

    private readonly IOptions<LockServerOptions> _options = Options.Create(new LockServerOptions
    {
        EventHeartbeat = TimeSpan.FromSeconds(2),
        EventWriteTimeout = TimeSpan.FromSeconds(7),
    });

    private CancellationToken _subscription;
    private int _subscriptions;

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task IdleStream_AfterEachWrite_SendsAHeartbeatAtTheConfiguredInterval()
    {
        var pipe = new Pipe();
        var stream = StreamTo(pipe);
        for (var round = 0; round < 2; round++)
        {
            Assert.False(await WritesAfterAsync(_options.Value.EventHeartbeat - Moment));
            Assert.True(await WritesAfterAsync(Moment));
        }

        async Task<bool> WritesAfterAsync(TimeSpan pause)
        {
            _clock.Advance(pause);
            await stream.SendNewAsync(_events, default);
            return TryDrain(pipe);
        }
    }

    [Fact]
    public async Task Write_ToAReaderThatStalls_GetsTheWholeTimeoutEachTime()
    {
        var pipe = new Pipe(new(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        var stream = StreamTo(pipe);

        var first = stream.BeginAsync(default).AsTask();
        _clock.Advance(_options.Value.EventWriteTimeout - Moment);
        TryDrain(pipe);
        await first.Soon();

        var second = stream.SendNewAsync(_events, default).AsTask();
        _clock.Advance(_options.Value.EventWriteTimeout - Moment);
        Assert.False(second.IsCompleted);
        _clock.Advance(Moment);
        await Poll.UntilAsync(() => second.IsCompleted, "the timeout", RunningServer.Patience);
        await Assert.ThrowsAsync<TimeoutException>(() => second);
    }

    [Fact]
    public async Task Hub_WakesItsStreams_TwiceInEachHeartbeatInterval()
    {
        await using var hub = await BeginAsync(fails: false);
        for (var round = 0; round < 2; round++)
        {
            var more = hub.More;

            _clock.Advance((_options.Value.EventHeartbeat / 2) - Moment);
            Assert.False(more.IsCompleted);
            _clock.Advance(Moment);
            await more.Soon();
        }
    }

    [Fact]
    public async Task Hub_AfterEachLastStream_StaysSubscribedForAMinute()
    {
        await using var hub = await BeginAsync(fails: false);
        hub.End();
        _clock.Advance(59);
        await hub.TryBeginAsync(default).Soon();
        hub.End();

        _clock.Advance(TimeSpan.FromMinutes(1) - Moment);
        Assert.Equal((1, false), (_subscriptions, _subscription.IsCancellationRequested));
        _clock.Advance(Moment);
        await Poll.UntilAsync(() => _subscription.IsCancellationRequested, "the end", RunningServer.Patience);
    }

    [Fact]
    public async Task Hub_AfterEachFailure_SubscribesAgainASecondLater()
    {
        await using var hub = await BeginAsync(fails: true);
        for (var round = 1; round <= 2; round++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1) - Moment);
            Assert.Equal(round, _subscriptions);
            _clock.Advance(Moment);
            await UntilTimersAsync(2);
            Assert.Equal(round + 1, _subscriptions);
        }
    }

    [Fact]
    public async Task Problems_AfterEachCheck_AreCachedForFiveSeconds()
    {
        var checks = new CountedChecks();
        var readiness = new Readiness(checks, _options, NullLogger<Readiness>.Instance);
        var finder = new ServiceProblemFinder(
            readiness, _service, new ServiceCollection().BuildServiceProvider(), _clock);
        await ChecksAfterAsync(TimeSpan.Zero);

        for (var round = 1; round <= 2; round++)
        {
            Assert.Equal(round, await ChecksAfterAsync(TimeSpan.FromSeconds(5) - Moment));
            Assert.Equal(round + 1, await ChecksAfterAsync(Moment));
        }

        async Task<int> ChecksAfterAsync(TimeSpan pause)
        {
            _clock.Advance(pause);
            await finder.FindAsync(default).Soon();
            return checks.Count;
        }
    }

    private static bool TryDrain(Pipe pipe)
    {
        if (!pipe.Reader.TryRead(out var read))
        {
            return false;
        }

        pipe.Reader.AdvanceTo(read.Buffer.End);
        return true;
    }

    private EventStreamWriter StreamTo(Pipe pipe) => new(
        pipe.Writer,
        _clock,
        _options.Value,
        _events.Open(after: null, tail: 0, EventFilter.All),
        EventFilter.All,
        new EncryptedEventIds(_options));

    /// <summary>Opens a stream of a hub whose monitor sends one empty batch, and then fails or stays silent.</summary>
    private async Task<EventHub> BeginAsync(bool fails)
    {
        var monitor = Interposed.BeforeAny<ILockMonitor>(
            null!, (_, arguments) => EventsAsync(fails, (CancellationToken)arguments[1]!));
        var services = new ServiceCollection().AddSingleton(monitor).BuildServiceProvider();
        var hub = new EventHub(_service, services, _clock, _options, NullLogger<EventHub>.Instance);
        await hub.TryBeginAsync(default).Soon();
        await UntilTimersAsync(fails ? 2 : 1);
        return hub;
    }

    private async IAsyncEnumerable<LockEventBatch> EventsAsync(
        bool fails, [EnumeratorCancellation] CancellationToken subscription)
    {
        _subscription = subscription;
        _subscriptions++;
        yield return new([], LockEventPosition.Start, Missed: 0, Unreachable: []);
        await (fails ? throw new IOException("down") : new TaskCompletionSource().Task.WaitAsync(subscription));
    }

    private Task UntilTimersAsync(int count) =>
        Poll.UntilAsync(() => _clock.ArmedTimers == count, $"{count} timers", RunningServer.Patience);

    private sealed class CountedChecks : HealthCheckService
    {
        public int Count { get; private set; }

        public override Task<HealthReport> CheckHealthAsync(
            Func<HealthCheckRegistration, bool>? predicate, CancellationToken cancellationToken = default)
        {
            Count++;
            return Task.FromResult(new HealthReport(new Dictionary<string, HealthReportEntry>(), TimeSpan.Zero));
        }
    }
}
